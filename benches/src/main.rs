//! Benchmarks of real `woad` processes. Each result is reported with a peer system for comparison, or with the resource
//! that limits it.
//!
//! This process generates the load (one thread, HTTP/1.1 keep-alive over loopback); nodes and peers run as separate
//! processes. Every result is the median of several runs, alternating between the peer and Woad.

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

const USAGE: &str = "usage: woad-benches COMMAND\n\n  quick [--only SUITES]\n      every benchmark that is quick to \
    set up, or only some (--only tokens,durable)\n  against NAME DIR [--only SUITES]\n      compare tokens, the \
    store, transactions and SCIM with the earlier release whose binaries are in DIR\n  large [--users N] \
    [--families N] [--tokens N]\n      by default a million users, a million refresh token families and ten million \
    tokens\n  lists [N]\n      every kind of list over N users (default: a million) on one node\n  import \
    [N]\n      `woadctl import file` with N users (default: 100,000), compared with SCIM\n  decisions [N]\n      \
    policy decisions compared with introspection, and a dry run over N users (default: 100,000)\n  \
    institutes\n      searches among 10,000 SAML identity providers, compared with 100\n  directory [N]\n      a \
    sync of N users (default: 50,000) from slapd, compared with SCIM\n  backup [N]\n      backup and restore of N \
    users (default: a million), compared with tar, zstd and age\n  signer ES256|RS256 PORT\n      a bare token \
    signer, the lower bound for a token's cost (started by quick)\n  voms-signer PORT\n      the same for attribute \
    certificates\n";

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
        ["lists", count] => count.parse().context("invalid number of users").and_then(lists::run),
        ["import"] => import::run(100_000),
        ["import", count] => count.parse().context("invalid number of users").and_then(import::run),
        ["decisions"] => decisions::run(100_000),
        ["decisions", count] => count.parse().context("invalid number of users").and_then(decisions::run),
        ["institutes"] => institutes::run(),
        ["directory"] => directory::run(50_000),
        ["directory", count] => count.parse().context("invalid number of users").and_then(directory::run),
        ["backup"] => backup::run(1_000_000),
        ["backup", count] => count.parse().context("invalid number of users").and_then(backup::run),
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
