//! Benchmarks of real `woad` processes. Each result is reported with a peer system for comparison, or with the resource
//! that limits it.
//!
//! This process generates the load (one thread, HTTP/1.1 keep-alive over loopback); nodes and peers run as separate
//! processes. Every result is the median of several runs, alternating between the peer and Woad.

mod applications;
mod backup;
mod bare_signer;
mod bottleneck;
mod client_assertions;
mod code_redemption;
mod compared_systems;
mod durable_writes;
mod empty_node;
mod etcd;
mod failover;
mod flush_latency;
mod follower_tokens;
mod hanging_hook;
mod harness;
mod import;
mod introspection;
mod large;
mod ldap_sync;
mod lists;
mod load;
mod load_curve;
mod machine;
mod measure;
mod memory;
mod oidc_provider;
mod over_tls;
mod pinned;
mod plot;
mod policy_decisions;
mod quick;
mod reads_during_writes;
mod realm_size;
mod refresh;
mod regression;
mod report;
mod runner;
mod saml_idp_search;
mod scim;
mod sign_in;
mod sign_in_burst;
mod slow_flush;
mod stateless_grants;
mod store;
mod suites;
mod token_families;
mod tokens;
mod userinfo;
mod voms;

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
use large::DatasetSizes;
use suites::SuiteSelection;

const USAGE: &str = "usage: woad-benches COMMAND\n\n  quick [--only SUITES]\n      every benchmark that is quick to \
    set up, or only some (--only tokens,durable)\n  against NAME DIR [--only SUITES]\n      compare tokens, the \
    store, transactions and SCIM with the earlier release whose binaries are in DIR\n  large [--users N] \
    [--families N] [--tokens N]\n      by default a million users, a million refresh token families and ten million \
    tokens\n  lists [N]\n      every kind of list over N users (default: a million) on one node\n  import \
    [N]\n      `woadctl import file` with N users (default: 100,000), compared with SCIM\n  decisions [N]\n      \
    policy decisions compared with introspection, and a dry run over N users (default: 100,000)\n  \
    applications [DIR]\n      custom claims and forward authentication, and tokens compared with the woad in DIR\n  \
    realm-size [N]\n      the CPU time of small operations with N users (default: 100,000), compared with a tenth\n  \
    hooks\n      the latency of tokens while another client's hook hangs\n  \
    saml-idps\n      searches among 10,000 SAML identity providers, compared with 100\n  directory [N]\n      a \
    sync of N users (default: 50,000) from slapd, compared with SCIM\n  backup [N]\n      backup and restore of N \
    users (default: a million), compared with tar, zstd and age\n  signer ES256|RS256 PORT\n      a bare token \
    signer, the lower bound for a token's cost (started by quick)\n  voms-signer PORT\n      the same for attribute \
    certificates\n";

fn run_regression(name: &str, dir: &str, suite_names: &str) -> anyhow::Result<()> {
    let release = regression::EarlierRelease { name, bin_dir: Path::new(dir) };
    SuiteSelection::parse(suite_names).and_then(|suites| regression::run(release, &suites))
}

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let outcome = match args.as_slice() {
        [] | ["quick"] => quick::run(&SuiteSelection::all()),
        ["quick", "--only", suite_names] => SuiteSelection::parse(suite_names).and_then(|suites| quick::run(&suites)),
        ["against", name, dir] => run_regression(name, dir, regression::DEFAULT_SUITES),
        ["against", name, dir, "--only", suite_names] => run_regression(name, dir, suite_names),
        ["large", sizes @ ..] => DatasetSizes::parse(sizes).and_then(large::run),
        ["lists"] => lists::run(1_000_000),
        ["lists", count] => count.parse().context("invalid number of users").and_then(lists::run),
        ["import"] => import::run(100_000),
        ["import", count] => count.parse().context("invalid number of users").and_then(import::run),
        ["decisions"] => policy_decisions::run(100_000),
        ["decisions", count] => count.parse().context("invalid number of users").and_then(policy_decisions::run),
        ["realm-size"] => realm_size::run(100_000),
        ["realm-size", count] => count.parse().context("invalid number of users").and_then(realm_size::run),
        ["hooks"] => hanging_hook::run(),
        ["applications"] => applications::run(None),
        ["applications", dir] => applications::run(Some(Path::new(dir))),
        // `institutes` is the former name.
        ["saml-idps" | "institutes"] => saml_idp_search::run(),
        ["directory"] => ldap_sync::run(50_000),
        ["directory", count] => count.parse().context("invalid number of users").and_then(ldap_sync::run),
        ["backup"] => backup::run(1_000_000),
        ["backup", count] => count.parse().context("invalid number of users").and_then(backup::run),
        ["signer", alg, port] => bare_signer::run(alg, port),
        ["voms-signer", port] => voms::bare_signer::run(port),
        _ => Err(anyhow::anyhow!(USAGE)),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            report::print_error(&format!("{error:#}"));
            ExitCode::FAILURE
        }
    }
}
