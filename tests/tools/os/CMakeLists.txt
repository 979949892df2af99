gossamer_test(net_test
  SOURCES connection_test.cc
  DEPS gossamer_net OpenSSL::SSL Threads::Threads)
