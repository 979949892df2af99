# Adapters for the API of earlier releases (tests/released/API.md). They are header-only, so old programs need no new library.
gossamer_layer(compat
  HEADERS
    fields.h
    grants.h
    health.h
    lease.h
    roles.h
    slot_map.h
  DEPS gossamer::cluster)
