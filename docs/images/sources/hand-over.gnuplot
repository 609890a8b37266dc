set terminal svg size 860,330 font "Arial,14" background "white"
set xrange [0:10.6]
set yrange [0:6.4]
set xtics 1 nomirror format "%g s"
unset ytics
set border 1
set lmargin 15
set xlabel "Time since consumer B joined"
set style rect fillstyle solid 1 noborder
# The coordinator's heartbeat interval, when A hears of the change, and when B gets the partition
array name = ["Kafka", "Muster"]
array interval = [5, 0.25]
array revoked = [2.5, 0.125]
array assigned = [5, 0.25]
do for [i = 1:2] {
  y = 7.2 - 3.1 * i
  set label name[i] at -1.9, y + 1.75 font "Arial:Bold,16"
  set label "orders-2" at -0.15, y + 0.95 right
  set label "A's heartbeats" at -0.15, y + 0.15 right
  set label "B's heartbeats" at -0.15, y - 0.45 right
  set object rect from 0, y + 0.6 to revoked[i], y + 1.3 fillcolor rgb "#9cc2ee"
  set object rect from revoked[i], y + 0.6 to assigned[i], y + 1.3 fillcolor rgb "#f2a49b"
  set object rect from assigned[i], y + 0.6 to 10.5, y + 1.3 fillcolor rgb "#a9dcb0"
  set label "B reads it" at assigned[i] + 0.15, y + 0.95 front
  do for [beat = 0:floor(10.25 / interval[i])] {
    t = beat * interval[i]
    if (t + revoked[i] < 10.5) { set label "" at t + revoked[i], y + 0.15 point pointtype 7 pointsize 0.5 linecolor rgb "#2468b4" }
    set label "" at t, y - 0.45 point pointtype 7 pointsize 0.5 linecolor rgb "#2d8a3e"
  }
}
set label "A reads it" at 0.15, 5.05 front
set label "Nobody reads it" at 2.65, 5.05 front
set label "A is told to give it up" at 2.65, 4.25 font ",12"
set label "B is told to take it" at 5.15, 3.65 font ",12"
plot NaN notitle
