# The data comes from: BENCH_SERIES=$PWD/docs/images/sources/slow-member.tsv ./dev bench slow-member
set terminal svg size 760,300 font "Arial,14" background "white"
set title "Age of the oldest unprocessed record after one of four consumers becomes three times slower"
set xlabel "Minutes since it slowed down"
set format y "%g s"
set ytics 100 nomirror
set xtics 1 nomirror
set xrange [-0.5:*] noextend
set border 3
set grid ytics linecolor rgb "#cccccc"
set key top left reverse Left
plot "slow-member.tsv" using (column("seconds") / 60):"kafka-consumer" with lines linewidth 2.5 linecolor rgb "#c4402f" title "Kafka 4.4, KIP-848", \
  "" using (column("seconds") / 60):"kafka-classic" with lines linewidth 2 dashtype 2 linecolor rgb "#c4402f" title "Kafka 4.4, classic", \
  "" using (column("seconds") / 60):"muster-consumer" with lines linewidth 2.5 linecolor rgb "#2468b4" title "Muster with lag-aware, KIP-848", \
  "" using (column("seconds") / 60):"muster-classic" with lines linewidth 2 dashtype 2 linecolor rgb "#2468b4" title "Muster with lag-aware, classic"
