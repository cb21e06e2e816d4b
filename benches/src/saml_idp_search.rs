//! Searches on the page where users choose their SAML IdP: among 10,000 IdPs, compared with 100.

use std::time::Duration;

use anyhow::ensure;
use http::header::AUTHORIZATION;
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{DocumentServer, eventually};

use crate::harness::BenchCluster;
use crate::load::{RepeatWorkload, RequestSpec, RunSeries};
use crate::report::{Report, ResultRow};
use crate::{load, runner};

const SIZES: [usize; 2] = [100, 10_000];
/// Each search string, and how many IdPs it matches.
const SEARCHES: [(&str, &str); 4] =
    [("u", "all"), ("aalberg", "one in a hundred"), ("university+aalberg+0", "one"), ("nowhere", "none")];
const RUNS: usize = 9;
const RUN_DURATION: Duration = Duration::from_millis(300);

/// Adds a federation of `count` IdPs as the identity source `of-COUNT`, and waits until they are loaded.
async fn add_federation(
    cluster: &BenchCluster,
    server: &DocumentServer,
    key: &SamlKey,
    count: usize,
) -> anyhow::Result<()> {
    let document =
        saml::federation_metadata(key, (0..count).map(|number| saml::entity_descriptor(number, &[key], &[])), 86_400)?;
    let settings = json!({
        "metadata_urls": server.put(&format!("/{count}"), document), "metadata_certificates": key.certificate,
        "certificate": cluster.processes.ca.pem(),
    });
    let sources_path = format!("/v1/realms/{}/identity-managers", cluster.realm.id);
    let admin = cluster.admin()?;
    admin
        .post(&sources_path, &json!({ "id": format!("of-{count}"), "preset": "edugain", "settings": settings }))
        .await?
        .expect_status(201)?;
    let poll_read_count = async || {
        admin
            .get_json(&format!("{sources_path}/of-{count}"))
            .await
            .ok()?
            .pointer("/sync/last/read")
            .and_then(Value::as_u64)
    };
    let (read, _) = eventually("the federation is loaded", Duration::from_secs(300), poll_read_count).await?;
    ensure!(read == count as u64, "loaded {read} of {count} identity providers");
    Ok(())
}

pub(crate) fn run() -> anyhow::Result<()> {
    ensure!(saml::is_installed(), "xmlsec1 is required: run scripts/setup.sh test");
    runner::run(async |dir, _, report: &mut Report| {
        let mut cluster = BenchCluster::start(dir).await?;
        cluster.restart(|site| site.config_sections.push_str("\n[outgoing]\nallow = ['127.0.0.0/8']\n")).await?;
        let server = DocumentServer::start(&cluster.processes.ca).await?;
        let key = SamlKey::new()?;
        for count in SIZES {
            add_federation(&cluster, &server, &key, count).await?;
        }
        let target = cluster.target_for(&cluster.client, [cluster.leader()?])?.without_header(&AUTHORIZATION);
        for (search, matches) in SEARCHES {
            let mut series = [RunSeries::default(), RunSeries::default()];
            for _ in 0..RUNS {
                for (count, rates) in SIZES.into_iter().zip(&mut series) {
                    let requests = [RequestSpec::get(format!("/login/with/of-{count}/institutes?search={search}"))];
                    // The first search on a node builds its index.
                    target.send_once(&requests[0]).await?;
                    rates.add(
                        load::run(&target, 1, &RepeatWorkload::new(&requests, RUN_DURATION, "name=\"search\"")).await?,
                    );
                }
            }
            let [few_idps_runs, many_idps_runs] = &series;
            let name = format!("search among 10,000 SAML IdPs, one client, matching {matches}");
            report.add(ResultRow::from_series(name, many_idps_runs)?.with_peer_latency(
                "among 100 IdPs",
                few_idps_runs,
                many_idps_runs,
            )?);
        }
        cluster.processes.stop().await
    })
}
