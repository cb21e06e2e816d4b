//! Checks that every link on every page works for the user who sees it, that no page needs JavaScript or shows
//! users' text as markup, and that controls on a page that do different things have different names.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};
use std::sync::LazyLock;
use std::time::Duration;

use anyhow::{Result, ensure};
use regex::Regex;
use reqwest::Url;
use serde_json::json;
use woad_test_realm::accessible_names::find_ambiguous_names;
use woad_tests::{
    Browser, BrowserPage, Cluster, ClusterSetup, HttpResponse, Realm, SmtpSink, TestUser, free_address, unescape_html,
};

use crate::sample_objects::add_sample_objects;
use crate::sample_organisation::Organisation;

/// The maximum size of a page, in bytes.
const MAX_PAGE_BYTES: usize = 100 * 1024;
/// Text that is appended to names and descriptions. Unescaped, it would end an attribute and start an element.
const MARKUP_PROBE: &str = "\"x-probe><x-probe>";

/// Pages that a user with this role must be able to reach by links. The lists are not exhaustive.
const ADMINISTRATOR_PAGES: &str = "
    /people/* /people/*/profile /people/new /groups/* /groups/*/add /groups/*/move /applications/* /applications/*/change
    /applications/new /access/rules/* /access/scopes/* /access/exchange/* /access/why /history /overview /requests/*
    /requests/groups /requests/invitations /settings/rules /settings/mails/*/* /settings/sent-emails /people/import
    /people/*#probe /webhooks /cluster";
const READER_PAGES: &str = "/people/* /groups/* /applications/* /access/rules/* /settings";
const AUDITOR_PAGES: &str = "/people/* /groups/* /applications/* /history";
const USER_ADMIN_PAGES: &str = "/overview /people/* /people/new /groups/*/add /requests/* /requests/groups";
const CLIENT_ADMIN_PAGES: &str = "/overview /applications/* /applications/*/change /applications/new";
const MANAGER_PAGES: &str = "/groups/* /groups/*/add /groups/*/change /requests/groups";
const MEMBER_PAGES: &str = "
    /account/security /account/tokens /account/certificates
    /account /account/data /account/groups /account/applications/own/* /rules";

fn compile_regex(text: &str) -> Regex {
    Regex::new(text).unwrap()
}

static LINKS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r#"<a\b[^>]*\bhref="([^"]*)"[^>]*>"#));
static SEARCHES: LazyLock<Regex> = LazyLock::new(|| compile_regex(r#"<form method="get" action="([^"]*)""#));
static BUTTONS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"<button\b[^>]*>"));
static IDS: LazyLock<Regex> = LazyLock::new(|| compile_regex(r"^([0-9a-f]{8}-[0-9a-f-]{27}|\d+)$"));

/// Returns the URLs that a page links to, and whether each is a download.
fn extract_links(page: &str) -> Vec<(String, bool)> {
    let matches_of = |pattern: &'static Regex| pattern.captures_iter(page).map(|captures| captures.extract::<1>());
    let followed = matches_of(&LINKS).map(|(tag, [href])| (unescape_html(href), tag.contains(" download")));
    // The request that a search form sends without JavaScript.
    let searched = matches_of(&SEARCHES).map(|(_, [action])| (format!("{}?search=a", unescape_html(action)), false));
    followed.chain(searched).collect()
}

/// Replaces the IDs and names in a URL with wildcards. URLs with the same pattern show the same kind of page.
fn url_pattern(url: &Url) -> String {
    let mut path: Vec<&str> = Vec::new();
    for part in url.path().split('/') {
        let is_name = part != "new"
            && matches!(path[..], ["", "applications"] | [.., "own" | "scopes" | "mails"] | [.., "mails", "*"]);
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
fn find_problem(response: &HttpResponse) -> Option<String> {
    let HttpResponse { status, body, .. } = response;
    let needs_script =
        |tag: &str| tag.contains("type=\"button\"") && !tag.contains(" hidden") && !tag.contains("popovertarget=");
    if *status != 200 {
        Some(format!("{status}"))
    } else if body.contains("<x-probe") || body.contains("\"x-probe") {
        Some("unescaped text".to_owned())
    } else if body.len() > MAX_PAGE_BYTES {
        Some(format!("{} bytes", body.len()))
    } else {
        let button = BUTTONS.find_iter(body).find(|tag| needs_script(tag.as_str()));
        let duplicate_names = || {
            Some(find_ambiguous_names(body))
                .filter(|names| !names.is_empty())
                .map(|names| format!("ambiguous names: {names:?}"))
        };
        button.map(|tag| format!("does nothing without a script: {}", tag.as_str())).or_else(duplicate_names)
    }
}

/// The result of following all links.
pub(crate) struct FollowedLinks {
    /// The followed URL for each pattern.
    pub(crate) urls: BTreeMap<String, String>,
    problems: Vec<String>,
}

/// Follows all links from the start page, one for each URL pattern.
pub(crate) async fn follow_links(mut browser: Browser, realm: &Realm, user: &TestUser) -> Result<FollowedLinks> {
    let page = browser.open("/login").await?;
    browser.log_in(page, &user.user_name, &user.password).await?;
    let start = Url::parse(&realm.issuer)?.join("/home")?;
    let mut visited = BTreeMap::from([(url_pattern(&start), "/home".to_owned())]);
    let mut queue = VecDeque::from([("/home".to_owned(), false, String::new())]);
    let mut problems = Vec::new();
    while let Some((address, is_download, from)) = queue.pop_front() {
        let (path, response) = match browser.open(&address).await? {
            BrowserPage::Rendered { path, response } => (path, response),
            BrowserPage::ExternalRedirect(external_url) => {
                problems.push(format!("{from} leads by {address} to {external_url}"));
                continue;
            }
        };
        let is_page = !is_download && response.header("content-type").starts_with("text/html");
        // Also open an object with the probe if another object of its kind came first.
        let probed = |href: &str| {
            response
                .body
                .split(&format!("href=\"{href}\""))
                .skip(1)
                .any(|rest| rest.split("</a>").next().is_some_and(|label| label.contains("x-probe")))
        };
        let problem = if is_page || response.status != 200 { find_problem(&response) } else { None };
        problems.extend(problem.map(|problem| format!("{from} leads to {address}: {problem}")));
        for (href, is_download) in extract_links(if is_page { &response.body } else { "" }) {
            let url = start.join(&path)?.join(&href)?;
            if url.origin() != start.origin() || url.query_pairs().any(|(name, _)| name == "lang") {
                continue;
            }
            let target = url.query().map_or_else(|| url.path().to_owned(), |query| format!("{}?{query}", url.path()));
            let mut pattern = url_pattern(&url);
            if visited.contains_key(&pattern) && probed(&href) {
                pattern.push_str("#probe");
            }
            if let Entry::Vacant(new) = visited.entry(pattern) {
                new.insert(target.clone());
                queue.push_back((target, is_download, path.clone()));
            }
        }
    }
    Ok(FollowedLinks { urls: visited, problems })
}

/// Follows all links and fails if a page has a problem. Returns the followed URL for each pattern.
async fn crawl(browser: Browser, realm: &Realm, user: &TestUser) -> Result<BTreeMap<String, String>> {
    let FollowedLinks { urls, problems } = follow_links(browser, realm, user).await?;
    ensure!(problems.is_empty(), "as {}:\n{}", user.user_name, problems.join("\n"));
    Ok(urls)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_console_link_works_for_the_user_who_sees_it_and_has_a_distinct_name() -> Result<()> {
    let smtp_address = free_address()?;
    let setup = ClusterSetup { nodes: 1, ..ClusterSetup::default() };
    let cluster = Cluster::start_with_config(setup, &SmtpSink::config_section(smtp_address)).await?;
    let sink = SmtpSink::start(smtp_address, Duration::ZERO).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let organisation = Organisation::new(&cluster, &realm, &sink).await?;
    add_sample_objects(&cluster, &realm, MARKUP_PROBE)?;
    let crawl_as = |user| crawl(Browser::new(&cluster.endpoints(), &realm.issuer), &realm, user);
    let administrator = crawl_as(&organisation.administrator).await?;
    let member = crawl_as(&organisation.member).await?;
    for (visited, pages) in [
        (&administrator, ADMINISTRATOR_PAGES),
        (&crawl_as(&organisation.reader).await?, READER_PAGES),
        (&crawl_as(&organisation.auditor).await?, AUDITOR_PAGES),
        (&crawl_as(&organisation.user_admin).await?, USER_ADMIN_PAGES),
        (&crawl_as(&organisation.client_admin).await?, CLIENT_ADMIN_PAGES),
        (&crawl_as(&organisation.manager).await?, MANAGER_PAGES),
        (&member, MEMBER_PAGES),
    ] {
        let missing: Vec<&str> = pages.split_whitespace().filter(|page| !visited.contains_key(*page)).collect();
        ensure!(missing.is_empty(), "no link leads to {missing:?}, only to {:?}", visited.keys());
    }
    let is_privileged =
        |page: &&String| ["/people", "/settings", "/history"].iter().any(|other| page.starts_with(other));
    let privileged: Vec<&String> = member.keys().filter(is_privileged).collect();
    ensure!(privileged.is_empty(), "a member sees links to {privileged:?}");
    println!("{} pages", administrator.len());
    cluster.finish().await
}
