//! The chaos tests: real node processes with their own network and disks, a workload, faults from the fault matrix, and
//! oracles that check the results.

mod agreement;
mod cli;
mod fixture;
mod invariant;
mod monitor;
mod oracle;
mod readback;
mod report;
mod sandbox;
mod scenario;
mod scenario_run;
mod scenarios;
mod teardown;
mod testbed;
mod traffic;
mod verdict;

use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use anyhow::{Context as _, Result, ensure};
use clap::Parser as _;

use cli::{Cli, Profile};
use scenario::{Scenario, ScenarioRunner};
use testbed::Testbed;

fn main() -> ExitCode {
    match run(&Cli::parse()) {
        Ok(code) => code,
        Err(error) => {
            report::print_failure(&format!("harness broken: {error:#}"));
            ExitCode::from(2)
        }
    }
}

fn run(cli: &Cli) -> Result<ExitCode> {
    let scenario_list = select_scenarios(cli)?;
    if cli.list {
        for scenario in scenario_list {
            let profile = match scenario.profile {
                Profile::Gate => "gate",
                Profile::Quick => "quick",
                Profile::Full => "full",
            };
            report::print_line(&format!("{:<8} {profile:<6} {}", scenario.fault_ids.join(" "), scenario.name));
        }
        return Ok(ExitCode::SUCCESS);
    }
    if let Some(dir) = sandbox::dir_if_inside()? {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
        return Ok(ExitCode::from(runtime.block_on(run_scenarios(&dir, cli, &scenario_list))?));
    }
    if let Some(missing) = sandbox::find_missing_requirement() {
        report::print_line(&format!("not exercised: {} scenarios: {missing}", scenario_list.len()));
        let required = std::env::var_os("WOAD_REQUIRE_ALL").is_some_and(|value| value == "1");
        return Ok(ExitCode::from(u8::from(required)));
    }
    sandbox::enter(cli.keep)
}

fn select_scenarios(cli: &Cli) -> Result<Vec<&'static Scenario>> {
    let all_scenarios = scenarios::all();
    for id in &cli.only {
        ensure!(
            all_scenarios.iter().any(|scenario| scenario.fault_ids.contains(&id.as_str())),
            "unknown scenario {id}; see --list"
        );
    }
    let is_selected = |scenario: &&Scenario| match cli.only.as_slice() {
        [] => scenario.profile <= cli.profile,
        only => only.iter().any(|id| scenario.fault_ids.contains(&id.as_str())),
    };
    let mut scenario_list: Vec<&'static Scenario> = all_scenarios.into_iter().filter(is_selected).collect();
    if let Some((part, parts)) = cli.part {
        let boundary = |part: usize| scenario_list.len() * part / parts;
        scenario_list = scenario_list.iter().copied().take(boundary(part)).skip(boundary(part - 1)).collect();
    }
    Ok(scenario_list.iter().copied().cycle().take(scenario_list.len() * cli.times).collect())
}

async fn run_scenarios(dir: &Path, cli: &Cli, scenario_list: &[&'static Scenario]) -> Result<u8> {
    let start = Instant::now();
    let parse_variable = |variable: &String| {
        let (name, value) = variable.split_once('=').with_context(|| format!("not NAME=VALUE: {variable}"))?;
        anyhow::Ok((name.to_owned(), value.to_owned()))
    };
    let environment = cli.environment.iter().map(parse_variable).collect::<Result<Vec<_>>>()?;
    let mut runner = ScenarioRunner::new(Testbed::create(dir)?, environment);
    let mut results = Vec::new();
    let mut remaining = scenario_list.iter();
    let mut closed = Ok(());
    while let Some(scenario) = remaining.next() {
        let scenario = runner.run(scenario).await;
        scenario.print_progress();
        results.push(scenario);
        closed = closed.and(runner.stop_unused_clusters(remaining.as_slice()).await);
    }
    let status = report::print_summary(&results, start.elapsed(), cli.part)?;
    if let Err(error) = closed {
        report::print_failure(&format!("while shutting down a cluster: {error:#}"));
        return Ok(status.max(1));
    }
    Ok(status)
}
