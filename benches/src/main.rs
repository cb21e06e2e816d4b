//! Figures of real `woad` processes, each beside a peer or the limit it rests on.
//!
//! The load comes from this process (one thread, HTTP/1.1 keep-alive over loopback); nodes and peers are processes of
//! their own. Every figure is the median of a few runs, peer and ours in turn.

mod against;
mod assertions;
mod backup;
mod bench;
mod beside_writes;
mod code;
mod crowd;
mod decisions;
mod directory;
mod disk;
mod durable;
mod empty;
mod etcd;
mod failover;
mod families;
mod follower_tokens;
mod grants;
mod import;
mod institutes;
mod introspection;
mod large;
mod limit;
mod lists;
mod load;
mod load_curve;
mod machine;
mod measure;
mod memory;
mod oidc_provider;
mod over_tls;
mod parts;
mod peers;
mod pinned;
mod plot;
mod quick;
mod refresh;
mod report;
mod scim;
mod sign_in;
mod signer;
mod slow_flush;
mod store;
mod tokens;
mod userinfo;
mod voms;
mod world;

#[allow(
    missing_docs,
    unreachable_pub,
    clippy::all,
    clippy::pedantic,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    reason = "generated code"
)]
mod rpc {
    tonic::include_proto!("etcdserverpb");
}

use std::path::Path;
use std::process::ExitCode;

use anyhow::Context as _;
use large::Sizes;
use parts::Parts;

const USAGE: &str = "usage: woad-benches quick                (everything that is loaded soon; --only tokens,durable: some of it)\n\
    woad-benches against NAME FOLDER       (tokens, the store, transactions and SCIM beside those of an earlier release,\n\
                                            whose programs are in the folder; --only store: some of it)\n\
    woad-benches large                     (a million people, a million families, ten million tokens; --users N,\n\
                                            --families N, --tokens N: as many)\n\
    woad-benches lists [N]                 (a million people, or N, at one node, and every list of them)\n\
    woad-benches import [N]                (10⁵ people, or N, by `woadctl import file`, beside the same by SCIM)\n\
    woad-benches decisions [N]             (policy decisions beside introspections; a dry run over 10⁵ people, or N)\n\
    woad-benches institutes                (searches among 10,000 institutes beside the same among 100)\n\
    woad-benches directory [N]             (50,000 people, or N, from slapd, beside as many by SCIM)\n\
    woad-benches backup [N]                (backup and restore of a million people, or N, beside tar, zstd and age)\n\
    woad-benches signer ES256|RS256 PORT   (what a token costs at least: started by quick)\n\
    woad-benches voms-signer PORT          (the same of an attribute certificate)\n";

fn against(name: &str, folder: &str, names: &str) -> anyhow::Result<()> {
    let earlier = against::Earlier { name, programs: Path::new(folder) };
    Parts::parse(names).and_then(|parts| against::run(earlier, &parts))
}

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let outcome = match words.as_slice() {
        [] | ["quick"] => quick::run(&Parts::all()),
        ["quick", "--only", names] => Parts::parse(names).and_then(|parts| quick::run(&parts)),
        ["against", name, folder] => against(name, folder, against::PARTS),
        ["against", name, folder, "--only", names] => against(name, folder, names),
        ["large", sizes @ ..] => Sizes::parse(sizes).and_then(large::run),
        ["lists"] => lists::run(1_000_000),
        ["lists", count] => count.parse().context("no count of people").and_then(lists::run),
        ["import"] => import::run(100_000),
        ["import", count] => count.parse().context("no count of people").and_then(import::run),
        ["decisions"] => decisions::run(100_000),
        ["decisions", count] => count.parse().context("no count of people").and_then(decisions::run),
        ["institutes"] => institutes::run(),
        ["directory"] => directory::run(50_000),
        ["directory", count] => count.parse().context("no count of people").and_then(directory::run),
        ["backup"] => backup::run(1_000_000),
        ["backup", count] => count.parse().context("no count of people").and_then(backup::run),
        ["signer", alg, port] => signer::run(alg, port),
        ["voms-signer", port] => voms::bare::run(port),
        _ => Err(anyhow::anyhow!(USAGE)),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            report::error(&format!("{error:#}"));
            ExitCode::FAILURE
        }
    }
}
