# Turns a Markdown page into a script for tutorial.sh. A block of type sh is run. Each line of a block of
# type text must appear in the output that follows the start of the last command block.
/^```/ {
  type = inside ? "" : substr($0, 4)
  inside = !inside
  if (type == "sh") print "next_block"
  if (type == "text") print "expect_lines <<'EXPECTED'"
  if (!inside && expecting) print "EXPECTED"
  expecting = type == "text"
  next
}
type == "sh" || type == "text" { print }
