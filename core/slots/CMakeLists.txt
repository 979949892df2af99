gossamer_layer(slots
  SOURCES key_slot.cc slot_set.cc
  HEADERS key_slot.h slot_refusal.h slot_set.h
  DEPS gossamer::base)
