# Adapters for the API of earlier releases (tests/released/API.md). They are header-only, so old programs need no new library.
gossamer_layer(sim_compat
  HEADERS
    calendar.h
    clients.h
    disk.h
    draw_liveness.h
    event_text.h
    failover_timeline.h
    loader.h
    permitted_losses.h
    refusals.h
    reports.h
    start.h
    svg.h
    windows.h
  DEPS gossamer::sim_fuzz gossamer::sim_report)
