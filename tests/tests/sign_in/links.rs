//! Checks that every link on every page works for the user who sees it, that no page needs JavaScript, and that
//! controls on a page that do different things have different names.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};
use std::sync::LazyLock;
use std::time::Duration;

use anyhow::{Result, ensure};
use regex::Regex;
use reqwest::Url;
use serde_json::json;
use woad_test_realm::controls::unclear;
use woad_tests::{Answer, Browser, Cluster, MailSink, Page, Person, Realm, Setup, free_address, unescaped};

use crate::organisation::Organisation;

/// The maximum size of a page, in bytes.
const HEAVIEST: usize = 100 * 1024;

/// Pages that a user with this role must be able to reach by links. The lists are not exhaustive.
const ADMINISTRATOR: &str = "
    /people/* /people/*/profile /people/new /groups/* /groups/*/add /groups/*/move /applications/* /applications/*/change
    /applications/new /access/rules/* /access/scopes/* /access/exchange/* /access/why /history /overview /requests/*
    /requests/groups /requests/invitations /settings/rules /settings/mails/*/*";
const READER: &str = "/people/* /groups/* /applications/* /access/rules/* /settings";
const AUDITOR: &str = "/people/* /groups/* /applications/* /history";
const OF_PEOPLE: &str = "/overview /people/* /people/new /groups/*/add /requests/* /requests/groups";
const OF_CLIENTS: &str = "/overview /applications/* /applications/*/change /applications/new";
const MANAGER: &str = "/groups/* /groups/*/add /groups/*/change /requests/groups";
const MEMBER: &str = "/account /account/data /account/groups /account/applications/own/* /rules";

#[expect(clippy::unwrap_used, reason = "the patterns are constants")]
fn pattern(text: &str) -> Regex {
    Regex::new(text).unwrap()
}

static LINKS: LazyLock<Regex> = LazyLock::new(|| pattern(r#"<a\b[^>]*\bhref="([^"]*)"[^>]*>"#));
static SEARCHES: LazyLock<Regex> = LazyLock::new(|| pattern(r#"<form method="get" action="([^"]*)""#));
static BUTTONS: LazyLock<Regex> = LazyLock::new(|| pattern(r"<button\b[^>]*>"));
static IDS: LazyLock<Regex> = LazyLock::new(|| pattern(r"^([0-9a-f]{8}-[0-9a-f-]{27}|\d+)$"));

/// Returns the URLs that a page links to, and whether each is a download.
fn links(page: &str) -> Vec<(String, bool)> {
    let each = |pattern: &'static Regex| pattern.captures_iter(page).map(|found| found.extract::<1>());
    let followed = each(&LINKS).map(|(tag, [href])| (unescaped(href), tag.contains(" download")));
    // The request that a search form sends without JavaScript.
    let searched = each(&SEARCHES).map(|(_, [action])| (format!("{}?search=a", unescaped(action)), false));
    followed.chain(searched).collect()
}

/// Replaces the IDs and names in a URL with wildcards. URLs with the same pattern show the same kind of page.
fn shape(url: &Url) -> String {
    let mut path: Vec<&str> = Vec::new();
    for part in url.path().split('/') {
        let is_name =
            part != "new" && matches!(path[..], ["", "applications"] | [.., "scopes" | "mails"] | [.., "mails", "*"]);
        path.push(if is_name || IDS.is_match(part) { "*" } else { part });
    }
    let query: Vec<(String, String)> = url.query_pairs().into_owned().collect();
    let query: Vec<String> = match &query[..] {
        [(name, value)] if !IDS.is_match(value) => vec![format!("{name}={value}")],
        several => several.iter().map(|(name, _)| name.clone()).collect(),
    };
    let path = path.join("/");
    if query.is_empty() { path } else { format!("{path}?{}", query.join("&")) }
}

/// Returns the problem with the response to a followed link, if there is one.
fn fault(answer: &Answer) -> Option<String> {
    let Answer { status, body, .. } = answer;
    let needs_script =
        |tag: &str| tag.contains("type=\"button\"") && !tag.contains(" hidden") && !tag.contains("popovertarget=");
    if *status != 200 {
        Some(format!("{status}"))
    } else if body.len() > HEAVIEST {
        Some(format!("{} bytes", body.len()))
    } else {
        let button = BUTTONS.find_iter(body).find(|tag| needs_script(tag.as_str()));
        let alike = || Some(unclear(body)).filter(|all| !all.is_empty()).map(|all| format!("called alike: {all:?}"));
        button.map(|tag| format!("does nothing without a script: {}", tag.as_str())).or_else(alike)
    }
}

/// Follows all links from the start page, one for each URL pattern. Returns the followed URL for each pattern.
pub(crate) async fn walk(mut browser: Browser, realm: &Realm, person: &Person) -> Result<BTreeMap<String, String>> {
    let page = browser.open("/login").await?;
    browser.log_in(page, &person.user_name, &person.password).await?;
    let start = Url::parse(&realm.issuer)?.join("/home")?;
    let mut seen = BTreeMap::from([(shape(&start), "/home".to_owned())]);
    let mut waiting = VecDeque::from([("/home".to_owned(), false, String::new())]);
    let mut wrong = Vec::new();
    while let Some((address, is_file, from)) = waiting.pop_front() {
        let (path, answer) = match browser.open(&address).await? {
            Page::Shown { path, answer } => (path, answer),
            Page::Left(elsewhere) => {
                wrong.push(format!("{from} leads by {address} to {elsewhere}"));
                continue;
            }
        };
        let is_page = !is_file && answer.header("content-type").starts_with("text/html");
        let fault = if is_page || answer.status != 200 { fault(&answer) } else { None };
        wrong.extend(fault.map(|fault| format!("{from} leads to {address}: {fault}")));
        for (href, is_file) in links(if is_page { &answer.body } else { "" }) {
            let url = start.join(&path)?.join(&href)?;
            if url.origin() != start.origin() || url.query_pairs().any(|(name, _)| name == "lang") {
                continue;
            }
            let there = url.query().map_or_else(|| url.path().to_owned(), |query| format!("{}?{query}", url.path()));
            if let Entry::Vacant(new) = seen.entry(shape(&url)) {
                new.insert(there.clone());
                waiting.push_back((there, is_file, path.clone()));
            }
        }
    }
    ensure!(wrong.is_empty(), "as {}:\n{}", person.user_name, wrong.join("\n"));
    Ok(seen)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_link_of_the_console_works_for_whoever_sees_it_and_has_a_name_of_its_own() -> Result<()> {
    let mail_at = free_address()?;
    let setup = Setup { nodes: 1, ..Setup::default() };
    let cluster = Cluster::configured(setup, &MailSink::section(mail_at)).await?;
    let sink = MailSink::start(mail_at, Duration::ZERO).await?;
    let realm = cluster.realm(0, json!({})).await?;
    let people = Organisation::new(&cluster, &realm, &sink).await?;
    let walk = |person| walk(Browser::new(&cluster.endpoints(), &realm.issuer), &realm, person);
    let (administrator, member) = (walk(&people.administrator).await?, walk(&people.member).await?);
    for (seen, pages) in [
        (&administrator, ADMINISTRATOR),
        (&walk(&people.reader).await?, READER),
        (&walk(&people.auditor).await?, AUDITOR),
        (&walk(&people.of_people).await?, OF_PEOPLE),
        (&walk(&people.of_clients).await?, OF_CLIENTS),
        (&walk(&people.manager).await?, MANAGER),
        (&member, MEMBER),
    ] {
        let missing: Vec<&str> = pages.split_whitespace().filter(|page| !seen.contains_key(*page)).collect();
        ensure!(missing.is_empty(), "no link leads to {missing:?}, only to {:?}", seen.keys());
    }
    let of_others = |page: &&String| ["/people", "/settings", "/history"].iter().any(|other| page.starts_with(other));
    let others: Vec<&String> = member.keys().filter(of_others).collect();
    ensure!(others.is_empty(), "a member sees links to {others:?}");
    println!("{} pages", administrator.len());
    cluster.finish().await
}
