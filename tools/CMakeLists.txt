# Programs and the libraries that they share. What is not listed is no C++: cmake/, lint/, workflow/ and dev serve development,
# kubernetes/ is used from the tree; schema/, wireshark/ and many_machines/ are installed as they are.
gossamer_subdirectories(
  # Libraries
  fidelity
  guest
  input_log
  os
  real_cluster
  # Programs
  gossamer_sim
  gossamer_server
  gossamer_reconcile)
