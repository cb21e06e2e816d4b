//! Fetches and holds a realm's keys and revocations.

use std::collections::BTreeMap;
use std::time::Duration;

use reqwest::{Client, RequestBuilder};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::jws::{self, VerificationKey};
use crate::settings::{CLOCK_SKEW_SECS, Settings};

const TIMEOUT: Duration = Duration::from_secs(10);
/// The interval in seconds after which the whole list is fetched again, so that obsolete entries are dropped.
const FULL_FETCH_INTERVAL_SECS: u64 = 86_400;

/// An error while fetching keys or revocations. The previously fetched data stays in use.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum NotRead {
    /// No node responded, or the request was rejected.
    #[error(transparent)]
    Request(#[from] reqwest::Error),
    /// The revocation list is not signed by the realm, is not the one that was requested, or is older than the previous
    /// one.
    #[error("the revocation list cannot be trusted")]
    List,
    /// The realm's issuer differs from [`Settings::issuer`], for example by a final slash.
    #[error("the configured issuer is {configured:?}, but the realm's issuer is {actual:?}: they must match exactly")]
    IssuerMismatch {
        /// The issuer in the settings.
        configured: String,
        /// The issuer in the revocation list.
        actual: String,
    },
}

/// Public keys by key ID.
pub(crate) struct KeySet(BTreeMap<String, VerificationKey>);

/// A snapshot of the realm's keys and revocation list. Times are seconds since the Unix epoch.
pub(crate) struct RealmState {
    pub(crate) keys: KeySet,
    pub(crate) revocations: RevocationList,
    pub(crate) fetched_at: u64,
}

#[derive(Default)]
pub(crate) struct RevocationList {
    pub(crate) sector: String,
    not_before: BTreeMap<String, u64>,
    lost_revisions: Vec<[u64; 2]>,
    position: u64,
    fully_fetched_at: u64,
}

#[derive(Deserialize)]
struct RevocationPage {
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

async fn send_request(request: RequestBuilder) -> Result<reqwest::Response, NotRead> {
    Ok(request.timeout(TIMEOUT).send().await?.error_for_status()?)
}

impl KeySet {
    async fn fetch(http: &Client, address: &str) -> Result<Self, NotRead> {
        let set: Value = send_request(http.get(format!("{address}/jwk"))).await?.json().await?;
        let parse_key = |entry: &Value| {
            Some((
                entry.get("kid")?.as_str()?.to_owned(),
                VerificationKey::new(&Deserialize::deserialize(entry).ok()?, entry.get("alg")?)?,
            ))
        };
        Ok(Self(set.get("keys").and_then(Value::as_array).into_iter().flatten().filter_map(parse_key).collect()))
    }

    /// Returns the claims of a JWT that the realm signed and whose type is one of `types`.
    pub(crate) fn verify<T: DeserializeOwned>(&self, text: &str, types: &[Option<&str>]) -> Option<T> {
        let header = jws::parse_header(text)?;
        let kind = header.get("typ").map(|kind| kind.as_str().unwrap_or_default());
        self.0.get(header.get("kid")?.as_str()?).filter(|_| types.contains(&kind))?.verify(text)
    }
}

impl RevocationList {
    /// Returns whether a token issued at `revision` is revoked by an entry for any of the keys in `lookup_keys`.
    pub(crate) fn is_revoked(&self, revision: u64, lookup_keys: &[String]) -> bool {
        lookup_keys.iter().any(|entry| {
            self.not_before.get(&jws::truncated_sha256(entry.as_bytes(), 16)).is_some_and(|first| revision < *first)
        }) || self.lost_revisions.iter().any(|[first, last]| (*first..=*last).contains(&revision))
    }
}

impl RealmState {
    /// Fetches the keys, and the revocations since `old` was fetched. `now_secs` is the time before the first request
    /// is sent.
    pub(crate) async fn fetch(
        http: &Client,
        settings: &Settings,
        old: Option<&Self>,
        now_secs: u64,
    ) -> Result<Self, NotRead> {
        let address = settings.address.trim_end_matches('/');
        let (id, secret) = &settings.client;
        let keys = KeySet::fetch(http, address).await?;
        let mut fetched_at = now_secs;
        let base = old
            .map(|old| &old.revocations)
            .filter(|list| now_secs.saturating_sub(list.fully_fetched_at) < FULL_FETCH_INTERVAL_SECS);
        let since = base.map_or(0, |list| list.position);
        let not_before = base.map_or_default(|list| list.not_before.clone());
        let mut list = RevocationList {
            not_before,
            position: u64::MAX,
            fully_fetched_at: base.map_or(now_secs, |list| list.fully_fetched_at),
            ..RevocationList::default()
        };
        let mut next = Some(String::new());
        while let Some(cursor) = next {
            let form = [("since", since.to_string()), ("page", cursor.clone()), ("iss", settings.issuer.clone())];
            let text =
                send_request(http.post(format!("{address}/revocations")).basic_auth(id, Some(secret)).form(&form))
                    .await?
                    .text()
                    .await?;
            let page: RevocationPage = keys.verify(&text, &[Some("revocations+jwt")]).ok_or(NotRead::List)?;
            if page.iss != settings.issuer {
                return Err(NotRead::IssuerMismatch { configured: settings.issuer.clone(), actual: page.iss });
            }
            let matches_request = (&page.aud, page.since, &page.cursor) == (id, since, &cursor);
            if !matches_request || old.is_some_and(|old| page.position < old.revocations.position) {
                return Err(NotRead::List);
            }
            if base.is_some_and(|list| list.sector != page.sector) {
                return Box::pin(Self::fetch(http, settings, None, now_secs)).await;
            }
            for (lookup_keys, first) in page.not_before {
                list.not_before
                    .entry(lookup_keys)
                    .and_modify(|existing| *existing = first.max(*existing))
                    .or_insert(first);
            }
            // Keep the first page's position, because changes made while later pages are fetched come after it.
            list.position = list.position.min(page.position);
            list.sector = page.sector;
            list.lost_revisions = page.lost;
            fetched_at = fetched_at.min(page.iat.saturating_add(CLOCK_SKEW_SECS));
            next = page.next;
        }
        Ok(Self { keys, revocations: list, fetched_at })
    }
}
