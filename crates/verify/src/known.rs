//! Fetches and holds a realm's keys and revocations.

use std::collections::BTreeMap;
use std::time::Duration;

use reqwest::{Client, RequestBuilder};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::jws::{self, Key};
use crate::settings::{LEEWAY, Settings};

const TIMEOUT: Duration = Duration::from_secs(10);
/// The interval in seconds after which the whole list is fetched again, so that obsolete entries are dropped.
const WHOLE_EVERY: u64 = 86_400;

/// An error while fetching keys or revocations. The previously fetched data stays in use.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum NotRead {
    /// No node responded, or the request was rejected.
    #[error(transparent)]
    Request(#[from] reqwest::Error),
    /// The revocation list is not signed by the realm, is not the one that was requested, or is older than the previous
    /// one.
    #[error("the list of revocations can't be trusted")]
    List,
}

/// Public keys by key ID.
pub(crate) struct Keys(BTreeMap<String, Key>);

/// A snapshot of the realm's keys and revocation list. Times are seconds since the Unix epoch.
pub(crate) struct Known {
    pub(crate) keys: Keys,
    pub(crate) list: List,
    pub(crate) read_at: u64,
}

#[derive(Default)]
pub(crate) struct List {
    pub(crate) sector: String,
    not_before: BTreeMap<String, u64>,
    lost: Vec<[u64; 2]>,
    position: u64,
    whole_at: u64,
}

#[derive(Deserialize)]
struct Page {
    iss: String,
    aud: String,
    iat: u64,
    since: u64,
    #[serde(rename = "page")]
    cursor: String,
    position: u64,
    next: Option<String>,
    sector: String,
    not_before: BTreeMap<String, u64>,
    lost: Vec<[u64; 2]>,
}

async fn answer(request: RequestBuilder) -> Result<reqwest::Response, NotRead> {
    Ok(request.timeout(TIMEOUT).send().await?.error_for_status()?)
}

impl Keys {
    async fn read(http: &Client, address: &str) -> Result<Self, NotRead> {
        let set: Value = answer(http.get(format!("{address}/jwk"))).await?.json().await?;
        let key = |one: &Value| {
            Some((
                one.get("kid")?.as_str()?.to_owned(),
                Key::new(&Deserialize::deserialize(one).ok()?, one.get("alg")?)?,
            ))
        };
        Ok(Self(set.get("keys").and_then(Value::as_array).into_iter().flatten().filter_map(key).collect()))
    }

    /// Returns the claims of a JWT that the realm signed and whose type is one of `types`.
    pub(crate) fn signed<T: DeserializeOwned>(&self, text: &str, types: &[Option<&str>]) -> Option<T> {
        let header = jws::header(text)?;
        let kind = header.get("typ").map(|kind| kind.as_str().unwrap_or_default());
        self.0.get(header.get("kid")?.as_str()?).filter(|_| types.contains(&kind))?.signed(text)
    }
}

impl List {
    /// Returns whether a token issued at `revision` is revoked by an entry for any of the keys in `about`.
    pub(crate) fn ends(&self, revision: u64, about: &[String]) -> bool {
        about
            .iter()
            .any(|one| self.not_before.get(&jws::hashed(one.as_bytes(), 16)).is_some_and(|first| revision < *first))
            || self.lost.iter().any(|[first, last]| (*first..=*last).contains(&revision))
    }
}

impl Known {
    /// Fetches the keys, and the revocations since `old` was fetched. `now` is the time before the first request is
    /// sent.
    pub(crate) async fn read(
        http: &Client,
        settings: &Settings,
        old: Option<&Self>,
        now: u64,
    ) -> Result<Self, NotRead> {
        let (address, (id, secret)) = (settings.address.trim_end_matches('/'), &settings.client);
        let (keys, mut read_at) = (Keys::read(http, address).await?, now);
        let kept = old.map(|old| &old.list).filter(|list| now.saturating_sub(list.whole_at) < WHOLE_EVERY);
        let since = kept.map_or(0, |list| list.position);
        let not_before = kept.map(|list| list.not_before.clone()).unwrap_or_default();
        let mut list = List {
            not_before,
            position: u64::MAX,
            whole_at: kept.map_or(now, |list| list.whole_at),
            ..List::default()
        };
        let mut next = Some(String::new());
        while let Some(cursor) = next {
            let form = [("since", since.to_string()), ("page", cursor.clone())];
            let text = answer(http.post(format!("{address}/revocations")).basic_auth(id, Some(secret)).form(&form))
                .await?
                .text()
                .await?;
            let page: Page = keys.signed(&text, &[Some("revocations+jwt")]).ok_or(NotRead::List)?;
            let is_asked = (&page.iss, &page.aud, page.since, &page.cursor) == (&settings.issuer, id, since, &cursor);
            if !is_asked || old.is_some_and(|old| page.position < old.list.position) {
                return Err(NotRead::List);
            }
            if kept.is_some_and(|list| list.sector != page.sector) {
                return Box::pin(Self::read(http, settings, None, now)).await;
            }
            for (about, first) in page.not_before {
                list.not_before.entry(about).and_modify(|known| *known = first.max(*known)).or_insert(first);
            }
            // Keep the first page's position, because changes made while later pages are fetched come after it.
            (list.position, list.sector, list.lost) = (list.position.min(page.position), page.sector, page.lost);
            (read_at, next) = (read_at.min(page.iat.saturating_add(LEEWAY)), page.next);
        }
        Ok(Self { keys, list, read_at })
    }
}
