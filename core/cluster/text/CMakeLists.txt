gossamer_layer(cluster_text
  SOURCES
    event_text.cc
    ip_literal.cc
    node_view.cc
    nodes_conf.cc
    nodes_conf_parse.cc
    nodes_conf_vars.cc
  HEADERS
    event_text.h
    ip_literal.h
    node_line.h
    node_view.h
    nodes_conf.h
    nodes_conf_vars.h
    nodes_lines.h
  DEPS gossamer::cluster_state absl::status absl::statusor absl::strings)
