gossamer_layer(config
  SOURCES
    config_rewrite.cc config_rewrite.h
    cpu_list.h
    data_directives.cc data_directives.h
    data_options.cc data_options.h defrag_options.h
    directive_manual.cc directive_manual.h
    directive_rows.h
    directives.cc directives.h
    file_reader.h
    inactive_directives.cc inactive_directives.h
    log_options.h
    server_config.cc server_config.h
    server_directives.cc server_directives.h
    shutdown_mode.cc shutdown_mode.h
    subnets.cc subnets.h
    title_template.cc title_template.h
    tls_directives.cc tls_directives.h
    tls_settings.h
    user_directives.cc user_directives.h
  DEPS gossamer::storage gossamer::sync absl::statusor)
gossamer_cold(gossamer_config)
