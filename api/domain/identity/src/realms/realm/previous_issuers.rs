//! The issuers that a realm had before its current one, which stay valid until their tokens have expired.

use std::borrow::Cow;

use jsonwebtoken::dangerous::insecure_decode_claims;
use raft_store_core::{Read, Timestamp};
use serde::Deserialize;

use super::host::HostName;
use super::issuer::Issuer;
use super::record::{PreviousIssuer, Realm};
use crate::tokens::endpoints::resolve_issuer_relative;

impl PreviousIssuer {
    /// Returns whether the issuer is still accepted.
    #[must_use]
    pub const fn is_accepted(&self, now: Timestamp) -> bool {
        now.0 < self.accepted_until_ms
    }
}

#[derive(Deserialize)]
struct IssuerClaim {
    iss: String,
}

impl Realm {
    /// Returns the current issuer, and then the previous ones that are still accepted, newest first.
    pub fn accepted_issuers(&self, now: Timestamp) -> impl Iterator<Item = &str> {
        let previous = self.previous_issuers.iter().filter(move |previous| previous.is_accepted(now));
        std::iter::once(self.issuer.as_str()).chain(previous.map(|previous| previous.issuer.as_str()))
    }

    /// Returns the earliest time at which the same issuers were accepted as are now. A query that uses it in place of
    /// the current time can be cached until the next issuer expires.
    #[must_use]
    pub fn issuer_check_time(&self, read: &dyn Read) -> Timestamp {
        let ends = self.previous_issuers.iter().map(|previous| Timestamp(previous.accepted_until_ms));
        ends.filter(|end| read.has_passed(*end)).max().unwrap_or(Timestamp(0))
    }

    /// Returns the current issuer and all previous ones in the record, whether or not they are still accepted.
    pub fn reserved_issuers(&self) -> impl Iterator<Item = &str> {
        self.accepted_issuers(Timestamp(0))
    }

    /// Returns whether a URL is one of the [reserved issuers](Self::reserved_issuers), ignoring trailing slashes.
    #[must_use]
    pub fn is_own_issuer(&self, url: &str) -> bool {
        self.reserved_issuers().any(|issuer| issuer.trim_end_matches('/') == url.trim_end_matches('/'))
    }

    /// Returns the first accepted issuer that matches, or else the current one. `is_match` is not called if the issuer
    /// was never changed.
    #[must_use]
    pub fn select_issuer(&self, now: Timestamp, is_match: impl Fn(&str) -> bool) -> &str {
        if self.previous_issuers.is_empty() {
            return &self.issuer;
        }
        self.accepted_issuers(now).find(|issuer| is_match(issuer)).unwrap_or(&self.issuer)
    }

    /// Returns the issuer to verify a token against: the one that it claims if that is accepted, or else the current.
    pub(crate) fn expected_issuer(&self, token: &str, now: Timestamp) -> &str {
        self.select_issuer(now, |issuer| {
            insecure_decode_claims::<IssuerClaim>(token).is_ok_and(|claims| claims.iss == issuer)
        })
    }

    /// Returns the accepted issuer that a request to `host` is meant for. `issuer_path` is the request's path if that
    /// is below an issuer's path. If several issuers fit equally well, the newest is returned.
    #[must_use]
    pub fn issuer_at(&self, host: &HostName, issuer_path: Option<&str>, now: Timestamp) -> &str {
        // Proxies add and remove ports, so the same name on another port also fits.
        let rank = |text: &str| {
            let issuer =
                Issuer::parse(text).ok().filter(|issuer| issuer.host().with_port(443) == host.with_port(443))?;
            let fits_path =
                issuer_path.map_or(!issuer.has_path(), |path| resolve_issuer_relative(text, path).is_some());
            Some((issuer.host() == host, fits_path))
        };
        let best = self.accepted_issuers(now).map(rank).max().flatten();
        self.select_issuer(now, |issuer| rank(issuer) == best)
    }

    /// Returns the record as services that know the realm by this issuer must see it.
    #[must_use]
    pub fn with_issuer(&self, issuer: &str) -> Cow<'_, Self> {
        if self.issuer == issuer {
            Cow::Borrowed(self)
        } else {
            Cow::Owned(Self { issuer: issuer.to_owned(), ..self.clone() })
        }
    }

    /// Returns the longest lifetime that the realm's settings allow an access token or an ID token to have.
    pub(super) fn max_token_seconds(&self) -> u32 {
        self.max_access_token_seconds.max(self.id_token_seconds)
    }
}
