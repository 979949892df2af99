gossamer_embed(audit_style_source sim/audit/report/audit_style.h kAuditStyle=audit.css)

gossamer_layer(sim_audit_report
  SOURCES
    "${audit_style_source}"
    advice_text.cc advice_text.h
    audit_html.cc
    audit_json.cc
    audit_report.h
    audit_style.h
    audit_text.cc
    durability_text.cc durability_text.h
    finding_text.cc finding_text.h
    notes_text.cc notes_text.h
    summary_text.cc summary_text.h
  DEPS gossamer::sim_audit gossamer::sim_report
  PRIVATE_DEPS absl::strings absl::str_format)
gossamer_cold(gossamer_sim_audit_report ONCE)
