//! Tests a SAML federation: loading its metadata from several sources, and choosing among its IdPs.

use std::ops::Range;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey, Saying, entity, entity_id};
use woad_tests::{Documents, Page, eventually, not_exercised, sized, unescaped};

use crate::mock_institute::{EPPN, answering, between, depart, post, sign_in, signed};
use crate::world::{PATIENCE, World, claims, says, text, with};

const SIRTFI: &str = "https://refeds.org/sirtfi";
const DAY: i64 = 86_400;

/// A cluster and a federation whose IdPs all share one key.
struct Federation {
    world: World,
    server: Documents,
    signer: SamlKey,
    key: SamlKey,
}

impl Federation {
    async fn new(nodes: usize) -> Result<Self> {
        let world = World::new(nodes).await?;
        Ok(Self {
            server: Documents::start(&world.authority).await?,
            world,
            signer: SamlKey::new()?,
            key: SamlKey::new()?,
        })
    }

    /// Builds the federation's signed metadata. IdP 1 is hidden from discovery, and IdP 2 declares Sirtfi.
    fn document(&self, signer: &SamlKey, numbers: Range<usize>, ends_in: i64) -> Result<String> {
        let categories = |number| match number {
            1 => &["http://refeds.org/category/hide-from-discovery"][..],
            2 => &[SIRTFI],
            _ => &[],
        };
        saml::federation(signer, numbers.map(|number| entity(number, &[&self.key], categories(number))), ends_in)
    }

    fn settings(&self, more: &Value) -> Value {
        let own = json!({
            "certificate": self.world.authority.pem(), "metadata_certificates": self.signer.certificate, "sync_every": "0",
            "saml_key": self.key.pair(), "newcomers": "create",
        });
        with(&own, more)
    }

    /// Creates the identity source `fed` and waits for its first metadata load, which starts automatically.
    async fn connect(&self, more: &Value) -> Result<Value> {
        self.world.connect("fed", "edugain", &self.settings(more)).await?;
        self.world.report("fed", |sync| !sync["last"].is_null()).await
    }

    async fn can_choose(&self, institute: usize) -> Result<bool> {
        let page = self.world.browser().open(&format!("/saml/login?idp={}", entity_id(institute))).await?;
        Ok(page.left().is_ok_and(|url| url.starts_with(&format!("{}/sign-in?SAMLRequest=", entity_id(institute)))))
    }

    /// Waits until the IdP can be selected or, if `expected` is false, no longer can.
    async fn offers(&self, institute: usize, expected: bool) -> Result<()> {
        eventually("the institute is offered, or not", PATIENCE, async || {
            (self.can_choose(institute).await.ok()? == expected).then_some(())
        })
        .await
        .map(drop)
    }

    /// Sums the samples in a node's metrics whose lines contain all the given substrings.
    async fn metric(&self, place: usize, words: &[&str]) -> Result<u64> {
        let all = self.world.cluster.node(place)?.admin.get("/metrics").await?.body;
        let lines = all.lines().filter(|line| !line.starts_with('#') && words.iter().all(|word| line.contains(word)));
        Ok(lines.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok()).sum())
    }
}

/// Reads a memory field of a process from `/proc`, in KiB.
fn memory(process: u32, line: &str) -> Result<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status"))?;
    Ok(between(&status, &format!("{line}:"), "kB")?.trim().parse()?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_federation_is_loaded_in_little_memory_and_a_source_that_fails_keeps_its_last_state() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let (it, half) = (Federation::new(1).await?, sized(250, 5000));
    let (world, node, national) = (&it.world, it.world.cluster.node(0)?, SamlKey::new()?);
    let first = it.document(&it.signer, 0..half, DAY)?;
    let urls =
        [it.server.put("/all", first.clone()), it.server.put("/own", it.document(&national, half..2 * half, DAY)?)];
    let certificates = format!("{}{}", it.signer.certificate, national.certificate);
    let sources = |numbers: [u8; 2]| json!({ "metadata_urls": format!("{} {}\n{} {}", urls[0], numbers[0], urls[1], numbers[1]), "metadata_certificates": certificates });
    let wrong = json!({ "id": "fed", "preset": "edugain", "settings": it.settings(&sources([1, 1])) });
    let refused = world.call("POST", "/identity-managers", &wrong).await?;
    ensure!(
        refused.status == 409
            && refused.body.contains("/own: the metadata are refused: it is not signed by a known key"),
        "{}",
        refused.body
    );

    std::fs::write(format!("/proc/{}/clear_refs", node.process()?), "5")?;
    let before = memory(node.process()?, "VmRSS")?;
    let report = it.connect(&sources([1, 2])).await?;
    ensure!(report["created"] == 2 * half && report["fault"] == "", "{report}");
    ensure!(says(&world.browser().open("/login/with/fed").await?, "Type a few letters"));
    let more = (memory(node.process()?, "VmHWM")? - before) / 1024;
    println!("{} institutes in {} MiB of metadata: {more} MiB more memory", 2 * half, (2 * first.len()) >> 20);
    ensure!(more <= 100);

    // Scheduled loads, which find nothing new.
    world.change("fed", &json!({ "sync_every": "1s" })).await?;
    let loads = async || it.metric(0, &["woad_identity_manager_requests_total", "\"metadata\"", "done"]).await;
    let after = async |count: u64| {
        eventually("it is loaded", PATIENCE, async || (loads().await.ok()? >= count).then_some(())).await
    };
    after(5).await?;
    let state =
        async || anyhow::Ok(world.call("GET", "/identity-managers/fed", &Value::Null).await?.json()?["sync"].clone());
    let stored = state().await?;
    // The node also writes audit checkpoints and statistics by itself, but not with every load.
    let writes_nothing = async || {
        let applied = node.figure("applied").await.ok()?;
        after(loads().await.ok()? + 3).await.ok()?;
        (node.figure("applied").await.ok()? == applied).then_some(())
    };
    eventually("three loads in a row write nothing", PATIENCE, writes_nothing).await?;
    ensure!(state().await? == stored, "an unchanged federation was written");
    world.change("fed", &json!({ "sync_every": "0" })).await?;

    for (document, words) in [
        (first.replacen("u7.example<", "u8.example<", 1), "changed after it was signed"),
        ("<!DOCTYPE html>".to_owned(), "HTML page"),
    ] {
        it.server.put("/all", document);
        let report = world.sync("fed").await?;
        ensure!(text(&report["fault"]).contains(words) && report["changed"] == 0 && report["removed"] == 0, "{report}");
        ensure!(it.can_choose(7).await? && it.can_choose(2 * half - 1).await?);
    }
    ensure!(world.woadctl("idm list")?.contains("its metadata could not be loaded"));
    eventually("the alarm", PATIENCE, async || {
        (it.metric(0, &["woad_identity_manager_warnings"]).await.ok()? == 1).then_some(())
    })
    .await?;

    let entities = [entity(0, &[&it.key], &[]), entity(7, &[&national], &[]), entity(8, &[], &[])];
    it.server.put("/all", saml::federation(&it.signer, entities, DAY)?);
    let report = world.sync("fed").await?;
    ensure!(report["changed"] == 1 && report["removed"] == half - 2 && report["left_out"] == 1, "{report}");
    ensure!(!it.can_choose(3).await? && !world.woadctl("idm list")?.contains("could not"));
    it.world.cluster.finish().await
}

/// Returns the URL of the link with the given text.
fn link(page: &Page, words: &str) -> Result<String> {
    let before = page.answer()?.body.split_once(words).with_context(|| format!("no {words}: {page:?}"))?.0;
    Ok(unescaped(between(before.rsplit_once("href=").context("no link")?.1, "\"", "\"")?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_choose_their_institute_without_a_script_and_none_speaks_for_another() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let it = Federation::new(1).await?;
    let world = &it.world;
    it.connect(&json!({ "metadata_urls": it.server.put("/all", it.document(&it.signer, 0..30, DAY)?) })).await?;
    let mut browser = world.browser();
    let page = browser.open(&world.portal.authorize("openid", &[])).await?;
    let Page::Shown { path, .. } = browser.open(&link(&page, "Sign in with eduGAIN")?).await? else {
        anyhow::bail!("no choice")
    };
    let page = browser.open(&format!("{path}&search=universitat+jorberg")).await?;
    ensure!(says(&page, "Institutes found: 1") && !page.answer()?.body.contains("data:image"), "{page:?}");
    let page = browser.open(&link(&page, "University of Jörberg 0")?).await?;
    let mira = [(EPPN, "mira@u9.example")];
    let page = post(world, &mut browser, &signed(&it.key, &answering(9, &page)?.with(&mira))?).await?;
    let own = claims(&world.tokens(&mut browser, page).await?.access)?["sub"].clone();
    browser.set_cookie("__Host-woad-language", "de");
    let page = browser.open("/saml/discovery").await?;
    ensure!(
        between(&page.answer()?.body, "id=\"last\"", "</a>")?.contains("Universität Jörberg 0 &#38; &#60;Land&#62;"),
        "{page:?}"
    );

    // The same identifier from another IdP is a different user, who does not get her user name either.
    let other = claims(&sign_in(world, (3, &it.key), &mira).await?.access)?["sub"].clone();
    ensure!(other != own && world.user("mira@u9.example").await?["id"] == own);
    let (mut browser, saying) = depart(world, 3).await?;
    let from_another = signed(&it.key, &Saying { issuer: entity_id(9), ..saying.with(&mira) })?;
    ensure!(post(world, &mut browser, &from_another).await?.answer()?.status == 403);

    let listed =
        async |question: &str| world.browser().open(&format!("/saml/idps?q={question}")).await?.answer()?.json();
    ensure!(
        listed("casberg").await?[0]["entityId"] == entity_id(2)
            && listed("borberg").await? == json!([])
            && it.can_choose(1).await?
    );
    world.change("fed", &json!({ "categories": "sirtfi" })).await?;
    ensure!(
        listed("").await?.as_array().map(Vec::len) == Some(1) && !it.can_choose(9).await? && it.can_choose(2).await?
    );
    it.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn institutes_come_by_mdq_outlast_the_leader_and_end_with_their_metadata() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let mut it = Federation::new(3).await?;
    let publish = |it: &Federation, number: usize, ends_in| {
        let head = format!("entityID=\"{}\"", entity_id(number));
        let signed = format!("{head} ID=\"one\" validUntil=\"{}\">{}", saml::instant(ends_in), saml::signature("one"));
        let document = it.signer.sign(&entity(number, &[&it.key], &[]).replace(&format!("{head}>"), &signed))?;
        anyhow::Ok(it.server.put(&format!("/mdq/entities/https%3A%2F%2Fidp.u{number}.example%2Fidp"), document))
    };
    publish(&it, 4, DAY)?;
    let base = between(&publish(&it, 5, DAY)?, "", "/entities")?.to_owned();
    let report =
        it.connect(&json!({ "mdq_url": base, "institutes": format!("{}\n{}", entity_id(4), entity_id(5)) })).await?;
    ensure!(report["created"] == 2, "{report}");

    let leader = it.world.cluster.leader(&[0, 1, 2]).await?;
    it.world.cluster.node_mut(leader)?.kill().await?;
    it.world.cluster.node_mut(leader)?.start(None)?;
    it.world.cluster.node_mut(leader)?.ready().await?;
    it.world.cluster.leader(&[0, 1, 2]).await?;
    sign_in(&it.world, (5, &it.key), &[(EPPN, "mira@u5.example")]).await?;
    let ends_soon = async || {
        publish(&it, 5, 3).ok()?;
        (it.world.sync("fed").await.ok()?["fault"] == "").then_some(())
    };
    eventually("metadata that end soon are loaded", PATIENCE, ends_soon).await?;
    it.offers(5, false).await?;
    it.offers(4, true).await?;
    let warns = async || it.world.woadctl("idm list").ok()?.contains("its metadata could not be loaded").then_some(());
    eventually("the list reports the expired metadata", PATIENCE, warns).await?;
    it.world.cluster.finish().await
}
