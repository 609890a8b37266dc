//! An assignor that logs what a real host tells it, and panics in `assign` and in its destructor.

use muster_sdk::{Assignor, Declaration, Host, Level, Opt, Result};
use muster_sdk::{PartitionAssignor, PartitionSink, PartitionView};

muster_sdk::export! {
    id: "org.example.panicking",
    consumer "panicking" => Panicking,
}

const FLAG: Opt<bool> = Opt::new(c"panicking.flag", c"true");
const COUNT: Opt<i64> = Opt::new(c"panicking.count", c"1");
const GROUP_COUNT: Opt<i64> = Opt::overriding(c"panicking.group.count", &COUNT);
const RATIO: Opt<f64> = Opt::new(c"panicking.ratio", c"0.5");
const WORD: Opt<String> = Opt::new(c"panicking.word", c"word");
const LIST: Opt<Vec<String>> = Opt::new(c"panicking.list", c"x,y");

struct Panicking;

impl Assignor for Panicking {
    const OPTIONS: &[Declaration] = &[
        FLAG.declaration(),
        COUNT.declaration(),
        GROUP_COUNT.declaration(),
        RATIO.declaration(),
        WORD.declaration(),
        LIST.declaration(),
    ];
    const WANTS_LOADS: bool = true;

    fn new(_host: &Host) -> Result<Self> {
        Ok(Self)
    }
}

impl PartitionAssignor for Panicking {
    fn assign(&self, host: &Host, view: &PartitionView, _out: &mut PartitionSink) -> Result {
        let (flag, count) = (host.option(&FLAG), host.option(&GROUP_COUNT));
        let (ratio, word) = (host.option(&RATIO), host.option(&WORD));
        let list = host.option(&LIST).join("+");
        let options = format!("options are {flag} {count} {ratio} {word} {list}");
        host.log(Level::Warn, options);
        let client = view.member(0).client_host.unwrap_or_default();
        panic!("{client} has loads: {}", view.load(0).is_some());
    }
}

impl Drop for Panicking {
    fn drop(&mut self) {
        panic!("last words");
    }
}
