# The simulator's libraries, from the ground up; tools/lint/layers.py holds who may include whom. gossamer::sim stands for
# all of them.
gossamer_subdirectories(
  engine
  text
  scenario
  node
  clients
  judge
  history
  app
  model
  check
  measure
  audit
  report
  export
  record
  fuzz)

gossamer_umbrella(sim
  sim_engine
  sim_text
  sim_scenario
  sim_node
  sim_clients
  sim_judge
  sim_history
  sim_app
  sim_model
  sim_check
  sim_measure
  sim_audit
  sim_report
  sim_export
  sim_record
  sim_fuzz)
