# Turns a Markdown page into a script for tutorial.sh. A block of type sh is run. Each line of a block of
# type text must appear in the output that follows the start of the last command block.
# A block of type python or toml is saved in the file that the text before it names by ending in "as `FILE`:".
!inside && match($0, /as `[^`]+`:$/) { file = substr($0, RSTART + 4, RLENGTH - 6) }
/^```/ {
  type = inside ? "" : substr($0, 4)
  inside = !inside
  if (quoting) print "END_OF_BLOCK"
  saving = type == "python" || type == "toml"
  quoting = saving || type == "text"
  if (type == "sh") print "next_block"
  if (type == "text") print "expect_lines <<'END_OF_BLOCK'"
  if (saving && file == "") print "fail 'the block in line " NR " has no file name'"
  if (saving) print "cat >'" file "' <<'END_OF_BLOCK'"
  file = ""
  next
}
type == "sh" || quoting { print }
