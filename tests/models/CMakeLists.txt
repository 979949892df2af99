# The models of synchronous replication and leases. They share no code with the server, so instrumented builds have nothing to learn.
if(GOSSAMER_SANITIZE OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

gossamer_program(model_check
  SOURCES explorer.h lease_bounds.cc lease_bounds.h lease_model.cc lease_model.h lease_progress.cc lease_progress.h
          lease_reduction.cc lease_reduction.h lease_rules.cc lease_rules.h lease_state.h migration_model.cc migration_model.h
          mode_model.cc mode_model.h model_check.cc provisional_model.cc provisional_model.h seat_model.cc seat_model.h
          shard_model.cc shard_model.h shard_updates.h)

set(check "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/models_test.py" $<TARGET_FILE:model_check>)
gossamer_add_ctest(models COMMAND ${check} SmallBounds LABELS tools)
gossamer_add_ctest(models_full COMMAND ${check} FullBounds LABELS tools slow TIMEOUT 1800)
