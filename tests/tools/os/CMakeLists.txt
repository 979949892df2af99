gossamer_test(net_test
  SOURCES connection_test.cc
  DEPS gossamer_net OpenSSL::SSL Threads::Threads)

gossamer_test(os_test
  SOURCES text_decoding_test.cc
  DEPS gossamer_os
  LABELS unit)
