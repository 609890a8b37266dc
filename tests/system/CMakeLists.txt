# Tests of running hosts, by subject. A folder may use the libraries of those before it.
foreach(folder faults released rust authoring bridges rollout register gateway migration cluster security packaging platforms transactions admin hand_over key_order streams frameworks trial demo)
  add_subdirectory(${folder})
endforeach()
