//! Asks a realm's hooks between the transactions of a request (ADR 0078).

mod connection;
mod trial;

use std::net::IpAddr;
use std::time::Instant;

use futures::future::join_all;
use raft_store_core::{Freshness, Read as _, StoreError, StoreRequest, TxDecision, View};
use woad_http::{RequestContext, Services, UnavailableError};
use woad_identity::UserId;
use woad_identity::authentication::hook::{
    self, ExternalStep, HookAnswers, HookEndpoint, HookPoint, HookQuery, HookVerdict,
};
use woad_identity::events::rejection::DenialSource;
use woad_identity::realms::realm;
use woad_identity::users::user::UpdateUserError;

use connection::{HookCallError, call_hook};
pub use trial::{HookTestResult, test_hook};

/// Maximum number of queries of one request: its sign-in hooks, its token hooks, and one added in the meantime.
const MAX_QUERIES: usize = 3;

/// The reason why hooks do not let a request proceed.
#[derive(Debug, thiserror::Error)]
pub enum HookRejection {
    /// A hook denied the request. The message is meant for the user, and may be empty.
    #[error("{}", if .0.is_empty() { "Access is denied by a policy of this organisation" } else { .0 })]
    Denied(String),
    /// A hook requires its external step, but the request does not come from a browser.
    #[error("This user must complete a sign-in step in a browser")]
    BrowserRequired,
    /// A hook did not answer properly. The log has the reason.
    #[error("{}", UnavailableError::HOOK.text())]
    Failed,
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl HookRejection {
    /// Returns the message of a denial.
    ///
    /// # Errors
    /// When no hook has decided, so that the request may be retried.
    pub fn into_denial(self) -> Result<String, UnavailableError> {
        match self {
            Self::Denied(_) | Self::BrowserRequired => Ok(self.to_string()),
            Self::Failed => Err(UnavailableError::HOOK),
            Self::Store(error) => Err(error.into()),
        }
    }
}

/// The external step that a hook requires.
pub struct StepRedirect {
    /// The hook's name.
    pub hook: String,
    /// The URL to which the browser is sent.
    pub url: String,
}

/// Asks hooks on behalf of one request, and collects their answers.
pub struct HookClient {
    services: Services,
    request: StoreRequest,
    ip: Option<IpAddr>,
    answers: HookAnswers,
    queries: usize,
}

impl HookClient {
    /// Creates the client for a request.
    #[must_use]
    pub fn new(services: &Services, context: &RequestContext) -> Self {
        Self::from_parts(services, context.store_request(), context.client_ip())
    }

    pub(crate) fn from_parts(services: &Services, request: StoreRequest, ip: Option<IpAddr>) -> Self {
        Self { services: services.clone(), request, ip, answers: HookAnswers::default(), queries: 0 }
    }

    /// Returns the answers with which to repeat the operation.
    #[must_use]
    pub const fn answers(&self) -> &HookAnswers {
        &self.answers
    }

    /// Sends a query that cannot involve a browser. The attributes that sign-in hooks return are stored.
    ///
    /// # Errors
    /// See [`HookRejection`].
    pub async fn ask(&mut self, query: &HookQuery) -> Result<(), HookRejection> {
        Box::pin(self.ask_with_steps(query, |_| None)).await?;
        match query.user.filter(|_| query.point == HookPoint::SignIn) {
            Some(user) => Box::pin(self.store_attributes(query, user)).await,
            None => Ok(()),
        }
    }

    /// Sends a query to all its hooks at once. `find_step` returns the state of a hook's external step, if a browser is
    /// waiting. Returns the first such step that the user must complete.
    ///
    /// # Errors
    /// See [`HookRejection`]. A denial takes precedence over another hook's failure.
    pub async fn ask_with_steps<'a>(
        &mut self,
        query: &HookQuery,
        find_step: impl Fn(&str) -> Option<ExternalStep<'a>> + Send + Sync,
    ) -> Result<Option<StepRedirect>, HookRejection> {
        self.queries += 1;
        if self.queries > MAX_QUERIES {
            return Err(HookRejection::Failed);
        }
        let load = |view: &View<'_>| Ok((hook::load_endpoints(view, query)?, view.now()));
        let (endpoints, now) = self.services.store.view(&self.request, Freshness::Local, load).await?.value;
        let services = &self.services;
        let calls = endpoints.iter().map(|endpoint| {
            let step = find_step(&endpoint.name);
            async move {
                let started = Instant::now();
                let result = call_hook(services, endpoint, query, step, now).await;
                (endpoint, step, record_result(services, endpoint, query, result, started))
            }
        });
        let (mut redirect, mut rejection) = (None, None);
        for (endpoint, step, verdict) in join_all(calls).await {
            let hook = endpoint.name.as_str();
            match (verdict, step) {
                (Some(HookVerdict::Allow(answer)), _) => self.answers.extend([answer]),
                (Some(HookVerdict::Deny(message)), _) => {
                    return Err(self.reject(query, hook, HookRejection::Denied(message)));
                }
                (Some(HookVerdict::Redirect), Some(step)) if !step.has_returned => {
                    let url = endpoint.build_step_url(step).ok_or(HookRejection::Failed)?;
                    redirect.get_or_insert_with(|| StepRedirect { hook: hook.to_owned(), url });
                }
                // The browser has returned without completing the step.
                (Some(HookVerdict::Redirect), Some(_)) => {
                    rejection = Some((hook, HookRejection::Denied(String::new())));
                }
                (Some(HookVerdict::Redirect), None) => rejection = Some((hook, HookRejection::BrowserRequired)),
                (None, _) => rejection = rejection.or(Some((hook, HookRejection::Failed))),
            }
        }
        rejection.map_or(Ok(redirect), |(hook, rejection)| Err(self.reject(query, hook, rejection)))
    }

    /// Records a failed sign-in for the audit log and the user's recent sign-ins.
    fn reject(&self, query: &HookQuery, hook: &str, rejection: HookRejection) -> HookRejection {
        if let Some(user) = query.user {
            let to_source =
                if matches!(rejection, HookRejection::Failed) { DenialSource::FailedHook } else { DenialSource::Hook };
            let (source, client) = (to_source(hook.to_owned()), query.client().cloned());
            self.services.rejections.record_denial(&query.realm, user, source, client, self.ip);
        }
        rejection
    }

    /// Logs and records that the attributes in the answers cannot be stored, which is a failure of their hooks.
    pub fn reject_attributes(&self, query: &HookQuery, error: &UpdateUserError) -> HookRejection {
        let (hook, sub) = (self.answers.list_with_attributes().join(", "), query.user.map(tracing::field::display));
        tracing::warn!(realm = %query.realm, hook, sub, reason = %error, "a hook's attributes cannot be stored");
        self.reject(query, &hook, HookRejection::Failed)
    }

    /// Stores the attributes that the hooks have returned for a user.
    async fn store_attributes(&self, query: &HookQuery, user: UserId) -> Result<(), HookRejection> {
        let attributes = self.answers.to_attributes();
        if attributes.is_empty() {
            return Ok(());
        }
        let stored = self.services.store.transact(&self.request, |tx| match realm::get(tx, &query.realm)? {
            Some(realm) => hook::store_attributes(tx, &realm, user, &attributes),
            None => Ok(TxDecision::NoWrite(Ok(()))),
        });
        stored.await?.value.map_err(|error| self.reject_attributes(query, &error))
    }
}

/// Logs and counts a result. Returns `None` for a failure that may not be skipped.
fn record_result(
    services: &Services,
    endpoint: &HookEndpoint,
    query: &HookQuery,
    result: Result<HookVerdict, HookCallError>,
    started: Instant,
) -> Option<HookVerdict> {
    let (realm, hook, sub) = (query.realm.as_str(), endpoint.name.as_str(), query.user.map(tracing::field::display));
    let (outcome, verdict) = match result {
        Ok(verdict @ HookVerdict::Allow(_)) => ("allowed", Some(verdict)),
        Ok(verdict @ HookVerdict::Redirect) => ("redirected", Some(verdict)),
        Ok(verdict @ HookVerdict::Deny(_)) => {
            tracing::info!(realm, hook, sub, "a hook denied a request");
            ("denied", Some(verdict))
        }
        Err(error) => {
            tracing::warn!(realm, hook, sub, reason = %error, "a hook failed");
            endpoint.skip(query).map_or(("failed", None), |answer| ("skipped", Some(HookVerdict::Allow(answer))))
        }
    };
    services.metrics.extensions.record_hook_request(realm, hook, outcome, started.elapsed());
    verdict
}
