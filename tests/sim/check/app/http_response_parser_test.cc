#include "sim/check/app/http_response_parser.h"

#include <string>
#include <string_view>

#include "gtest/gtest.h"

namespace gossamer::sim::app {
namespace {

// Returns the status, whether the connection stays open, and the bytes after the response.
std::string Parsed(std::string_view bytes, bool answers_head = false) {
  HttpResponseParser parser(answers_head);
  bytes.remove_prefix(parser.Feed(bytes));
  if (parser.state() == HttpResponseParser::State::kMalformed) return "malformed";
  const bool waited = parser.state() == HttpResponseParser::State::kIncomplete;
  parser.OnClosed();
  if (parser.state() != HttpResponseParser::State::kComplete) return "incomplete";
  const char* const connection = parser.keeps_alive() ? " open " : waited ? " ended " : " close ";
  return std::to_string(parser.status()) + connection + std::string(bytes);
}

TEST(HttpResponseParserTest, FindsTheEndOfEachKindOfBody) {
  EXPECT_EQ(Parsed("HTTP/1.1 200 OK\r\ncontent-LENGTH: 2 \r\n\r\nokrest"), "200 open rest");
  EXPECT_EQ(Parsed("HTTP/1.1 503\nContent-Length: 0\n\nrest"), "503 open rest");
  EXPECT_EQ(Parsed("HTTP/1.1 200 OK\r\nContent-Length: 1\r\nTransfer-Encoding: gzip, Chunked\r\n"
                   "\r\nA;x=y\r\n0123456\r\n9\r\n0\r\nTrailer: 1\r\n\r\nrest"),
            "200 open rest");
  EXPECT_EQ(Parsed("HTTP/1.1 500 Oops\r\n\r\nall of this"), "500 ended ");
  EXPECT_EQ(Parsed("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 Empty\r\n\r\nrest"), "204 open rest");
  EXPECT_EQ(Parsed("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", true), "200 open ");
}

TEST(HttpResponseParserTest, KnowsWhetherTheConnectionStaysOpen) {
  EXPECT_EQ(Parsed("HTTP/1.0 204 x\r\n\r\n"), "204 close ");
  EXPECT_EQ(Parsed("HTTP/1.0 204 x\r\nConnection: Keep-Alive\r\n\r\n"), "204 open ");
  EXPECT_EQ(Parsed("HTTP/1.1 204 x\r\nConnection: a, close\r\n\r\n"), "204 close ");
}

TEST(HttpResponseParserTest, ACutResponseIsIncomplete) {
  EXPECT_EQ(Parsed("HTTP/1.1 200 OK\r\n"), "incomplete");
  EXPECT_EQ(Parsed("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok"), "incomplete");
  EXPECT_EQ(Parsed("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n"),
            "incomplete");
}

TEST(HttpResponseParserTest, RefusesWhatIsNotHttp) {
  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const std::string chunked = ok + "Transfer-Encoding: chunked\r\n\r\n";
  for (const std::string& bytes :
       {std::string("+OK\r\n"), std::string("HTTP/1.1 20 OK\r\n"), ok + "no colon\r\n",
        ok + "Content-Length: -1\r\n", ok + "Content-Length: 99999999999999999999\r\n",
        ok + "Content-Length: 1\r\nContent-Length: 2\r\n", chunked + "x\r\n", chunked + "1\r\nab\n",
        ok + std::string(HttpResponseParser::kMaxLineBytes + 1, 'a')}) {
    EXPECT_EQ(Parsed(bytes), "malformed") << bytes.substr(0, 80);
  }
}

}  // namespace
}  // namespace gossamer::sim::app
