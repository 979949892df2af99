# The cluster core, from the ground up. A module may include only what tools/lint/layers.py lists for it.
gossamer_subdirectories(
  base
  slots
  bus
  cluster
  resp
  scripting
  keyspace
  replication
  sync
  reconcile
  persistence
  commands
  storage
  config
  node)
