//! Searches on the page where users choose their SAML IdP: among 10,000 IdPs, compared with 100.

use std::time::Duration;

use anyhow::ensure;
use http::header::AUTHORIZATION;
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{Documents, eventually};

use crate::load::{Ask, Rates, Repeat};
use crate::report::{Report, Row};
use crate::world::Cluster;
use crate::{bench, load};

const SIZES: [usize; 2] = [100, 10_000];
/// Each search string, and how many IdPs it matches.
const QUESTIONS: [(&str, &str); 4] =
    [("u", "all"), ("aalberg", "one in a hundred"), ("university+aalberg+0", "one"), ("nowhere", "none")];
const RUNS: usize = 9;
const EACH: Duration = Duration::from_millis(300);

/// Adds a federation of `count` IdPs as the identity source `of-COUNT`, and waits until they are loaded.
async fn connect(cluster: &Cluster, server: &Documents, key: &SamlKey, count: usize) -> anyhow::Result<()> {
    let document = saml::federation(key, (0..count).map(|number| saml::entity(number, &[key], &[])), 86_400)?;
    let settings = json!({
        "metadata_urls": server.put(&format!("/{count}"), document), "metadata_certificates": key.certificate,
        "certificate": cluster.processes.authority.pem(),
    });
    let (managers, admin) = (format!("/v1/realms/{}/identity-managers", cluster.realm.id), cluster.admin()?);
    admin
        .post(&managers, &json!({ "id": format!("of-{count}"), "preset": "edugain", "settings": settings }))
        .await?
        .expect(201)?;
    let loaded = async || {
        admin.show(&format!("{managers}/of-{count}")).await.ok()?.pointer("/sync/last/read").and_then(Value::as_u64)
    };
    let (read, _) = eventually("the federation is loaded", Duration::from_secs(300), loaded).await?;
    ensure!(read == count as u64, "loaded {read} of {count} identity providers");
    Ok(())
}

pub(crate) fn run() -> anyhow::Result<()> {
    ensure!(saml::is_installed(), "xmlsec1 is required: run scripts/setup.sh test");
    bench::run(async |folder, _, report: &mut Report| {
        let mut cluster = Cluster::form(folder).await?;
        cluster.restart(|site| site.sections.push_str("\n[outgoing]\nallow = ['127.0.0.0/8']\n")).await?;
        let (server, key) = (Documents::start(&cluster.processes.authority).await?, SamlKey::new()?);
        for count in SIZES {
            connect(&cluster, &server, &key, count).await?;
        }
        let call = cluster.call_by(&cluster.client, [cluster.leader()?])?.without(&AUTHORIZATION);
        for (question, finds) in QUESTIONS {
            let mut all = [Rates::default(), Rates::default()];
            for _ in 0..RUNS {
                for (count, rates) in SIZES.into_iter().zip(&mut all) {
                    let asks = [Ask::get(format!("/login/with/of-{count}/institutes?search={question}"))];
                    // The first search on a node builds its index.
                    call.once(&asks[0]).await?;
                    rates.add(load::run(&call, 1, &Repeat::new(&asks, EACH, "name=\"search\"")).await?);
                }
            }
            let [few, many] = &all;
            let name = format!("institutes: a search among 10,000 that finds {finds}, one client");
            report.add(Row::rates(name, many)?.beside_p50("among 100", few, many)?);
        }
        cluster.processes.stop().await
    })
}
