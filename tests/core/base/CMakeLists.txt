gossamer_test(base_test
  SOURCES bytes_test.cc hash_test.cc ids_test.cc quoted_words_test.cc ref_test.cc rng_test.cc strings_test.cc time_test.cc
    damaged_text.h enum_names_test.cc sip_hash_test.cc words_test.cc
  DEPS gossamer::base
  LABELS unit)
