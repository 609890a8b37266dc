# Turns a Markdown page into a script for tutorial.sh. A block of type sh is run. Each line of a block of
# type text must appear in the output that follows the start of the last command block.
# If the text before a command block says "repeat" and "until it shows", the block is run again while a line is missing.
# After the comment "numbers vary", any number matches in the next block.
# A block of type python, java or toml is saved in the file that the text before it names by ending in "as `FILE`:".
!inside && match($0, /as `[^`]+`:$/) { file = substr($0, RSTART + 4, RLENGTH - 6) }
!inside && /[Rr]epeat .*until it shows/ { repeats = 1 }
!inside && $0 == "<!-- numbers vary -->" { numbers = "any" }
/^```/ {
  if (type == "sh" && repeats) print "}\ncommand_block"
  if (inside) repeats = 0
  type = inside ? "" : substr($0, 4)
  inside = !inside
  if (quoting) print "END_OF_BLOCK"
  saving = file != "" && type == "java" || type == "python" || type == "toml"
  quoting = saving || type == "text"
  if (type == "sh") print "next_block" (repeats ? "\ncommand_block() {" : "")
  if (type == "text") print "expect_lines " (numbers ? numbers : "exact") " <<'END_OF_BLOCK'"
  if (saving && file == "") print "fail 'the block in line " NR " has no file name'"
  if (saving) print "cat >'" file "' <<'END_OF_BLOCK'"
  file = numbers = ""
  next
}
type == "sh" || quoting { print }
