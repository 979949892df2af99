# tools/lint/symbols.py lets this one alone write an error before the end.
set_source_files_properties(check.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

gossamer_layer(base
  SOURCES check.cc checksum_line.cc crc64.cc hash.cc integer_text.cc quoted_words.cc rng.cc sha.cc sip_hash.cc
    strings.cc utf8.cc words.cc
  HEADERS bytes.h bit_results.h cache_line.h check.h checksum_line.h crc64.h enum_names.h fields.h hash.h ids.h integer_text.h lock.h
    quoted_words.h ref.h rng.h sha.h strings.h time.h data_event.h rare_path.h sip_hash.h uninitialized_vector.h utf8.h words.h
  DEPS absl::strings
  PRIVATE_DEPS OpenSSL::Crypto)
