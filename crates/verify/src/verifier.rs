//! Validates requests against the most recently fetched keys and revocations.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::RwLock;
use serde_json::Value;

use crate::proof::{ReplayCache, Request};
use crate::realm_state::{NotRead, RealmState};
use crate::refused::Refused;
use crate::settings::{CLOCK_SKEW_SECS, Settings};
use crate::token::Token;

const MAX_TOKEN_BYTES: usize = 8192;

/// Validates the tokens of one realm for one service. Clones share the fetched keys and revocations.
#[derive(Clone)]
pub struct Verifier(Arc<VerifierInner>);

struct VerifierInner {
    settings: Settings,
    http: reqwest::Client,
    state: RwLock<Option<Arc<RealmState>>>,
    /// Serializes refreshes, so that an older list never replaces a newer one.
    refresh_lock: tokio::sync::Mutex<()>,
    replay_cache: ReplayCache,
}

impl std::fmt::Debug for Verifier {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.settings.fmt(f)
    }
}

fn unix_seconds(time: SystemTime) -> u64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

/// Splits an `Authorization` header into its scheme and a token of acceptable size.
pub(crate) fn split_authorization(header: &str) -> Result<(&str, &str), Refused> {
    header.split_once(' ').filter(|(_, text)| text.len() <= MAX_TOKEN_BYTES).ok_or(Refused::Invalid)
}

/// Returns the revision at which a token was issued, and all keys under which a revocation list entry could apply to
/// it.
fn revocation_keys(token: &Token) -> Option<(u64, Vec<String>)> {
    let [id, client, subject] = ["jti", "client_id", "sub"].map(|claim| token.string_claim(claim));
    let ["w1", revision, grant, _] = id.split('.').collect::<Vec<_>>()[..] else { return None };
    let lookup_keys = vec![
        "realm".to_owned(),
        format!("token {id}"),
        format!("grant {grant}"),
        format!("client {client}"),
        // The subject of an exchanged token may be another client.
        format!("client {subject}"),
        format!("subject {subject}"),
        format!("consent {subject} {client}"),
    ];
    (!client.is_empty() && !subject.is_empty()).then_some((u64::from_str_radix(revision, 16).ok()?, lookup_keys))
}

impl Verifier {
    /// Creates a verifier that rejects every token until its first refresh. `http` determines which server certificates
    /// are trusted.
    #[must_use]
    pub fn new(settings: Settings, http: reqwest::Client) -> Self {
        Self(Arc::new(VerifierInner {
            settings,
            http,
            state: RwLock::default(),
            refresh_lock: tokio::sync::Mutex::default(),
            replay_cache: ReplayCache::default(),
        }))
    }

    pub(crate) fn issuer(&self) -> &str {
        &self.0.settings.issuer
    }

    /// Fetches the keys, and the revocations since the last refresh.
    ///
    /// # Errors
    /// See [`NotRead`].
    pub async fn refresh(&self) -> Result<(), NotRead> {
        let _refresh_guard = self.0.refresh_lock.lock().await;
        let old = self.0.state.read().clone();
        let new =
            RealmState::fetch(&self.0.http, &self.0.settings, old.as_deref(), unix_seconds(SystemTime::now())).await?;
        *self.0.state.write() = Some(Arc::new(new));
        Ok(())
    }

    /// Refreshes forever: every 30 seconds, or more often if the settings require it. Failures are logged.
    pub async fn keep_fresh(self) {
        let shortest = self.0.settings.max_list_age.min(self.0.settings.max_keys_age);
        loop {
            if let Err(error) = self.refresh().await {
                tracing::warn!(%error, issuer = self.issuer(), "keys and revocations were not read");
            }
            tokio::time::sleep((shortest / 4).clamp(Duration::from_secs(1), Duration::from_secs(30))).await;
        }
    }

    /// Validates a request and returns its token. This makes no network calls.
    ///
    /// # Errors
    /// See [`Refused`].
    pub fn check(&self, request: &Request<'_>) -> Result<Token, Refused> {
        self.check_at(request, SystemTime::now())
    }

    /// Like [`Self::check`], but at the given time.
    ///
    /// # Errors
    /// See [`Refused`].
    pub fn check_at(&self, request: &Request<'_>, now: SystemTime) -> Result<Token, Refused> {
        let VerifierInner { settings, replay_cache, .. } = &*self.0;
        let now = unix_seconds(now);
        let max_age = settings.max_list_age.min(settings.max_keys_age).as_secs();
        let is_fresh = |state: &Arc<RealmState>| {
            now.saturating_sub(state.fetched_at) <= max_age && state.fetched_at <= now + CLOCK_SKEW_SECS
        };
        let state = self.0.state.read().clone().filter(is_fresh).ok_or(Refused::Stale)?;

        let (scheme, text) = split_authorization(request.authorization)?;
        let uses_dpop_scheme = scheme.eq_ignore_ascii_case("DPoP");
        let claims = state
            .keys
            .verify(text, &[None, Some("at+jwt")])
            .filter(|_| uses_dpop_scheme || scheme.eq_ignore_ascii_case("Bearer"));
        let token = claims.map(Token).filter(|token| token.issuer() == settings.issuer).ok_or(Refused::Invalid)?;
        let (revision, lookup_keys) = revocation_keys(&token).ok_or(Refused::Invalid)?;
        let time_claim = |claim| token.0.get(claim).map(Value::as_u64);
        let (Some(Some(expires_at)), Some(not_before)) = (time_claim("exp"), time_claim("nbf").unwrap_or(Some(0)))
        else {
            return Err(Refused::Invalid);
        };
        if now >= expires_at || not_before > now + CLOCK_SKEW_SECS {
            return Err(Refused::Expired);
        }
        // The list identifies users by their IDs in the sector of the verifier's client, so it does not cover the users
        // in tokens of another sector.
        let is_other_sector = token.string_claim("sector") != state.revocations.sector
            && token.subject() != token.string_claim("client_id");
        if is_other_sector
            || !token
                .string_claims("aud")
                .any(|audience| settings.audiences.iter().any(|accepted| accepted == audience))
        {
            return Err(Refused::Audience);
        }
        if state.revocations.is_revoked(revision, &lookup_keys) {
            return Err(Refused::Revoked);
        }
        if replay_cache.verify_binding(request, uses_dpop_scheme, text, token.0.get("cnf"), now) {
            Ok(token)
        } else {
            Err(Refused::Unproved)
        }
    }
}
