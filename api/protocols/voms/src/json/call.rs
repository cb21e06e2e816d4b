//! Requests about one of the realm's VOs that carry a valid access token. [`access`] decides what the token permits.

use http::StatusCode;
use raft_store_core::{AbortError, Freshness, StoredRecord, View};
use serde::Deserialize;
use woad_http::form::parse_pairs;
use woad_http::path::matches_template;
use woad_http::{
    BearerCall, ErrorFormat, Form, IncomingRequest, Problem, Rejection, RequestContext, RequirementKind,
    RouteRequirement, Services, TokenLocation,
};
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::protocols::voms::{self, Vos};
use woad_identity::{Caller, RealmId};

use super::error::JsonApiError;

/// The path parameter that specifies a VO.
#[derive(Deserialize)]
struct VoPath {
    vo: String,
}

/// A request about a VO, and its caller.
pub(super) struct VoCall {
    caller: Caller,
    realm: RealmId,
    /// The VO's name in the path.
    vo: String,
    query: Form,
    /// The names of the parameters in the query string.
    parameter_names: Vec<String>,
    context: RequestContext,
}

impl VoCall {
    async fn from_incoming(incoming: IncomingRequest, services: &Services) -> Result<Self, Rejection> {
        let call = BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Problem).await?;
        let caller = call.caller();
        let BearerCall { mut incoming, realm, .. } = call;
        let VoPath { vo } = incoming.path().await.map_err(JsonApiError::Rejected)?;
        let query = incoming.query().map_err(JsonApiError::from)?;
        let sent =
            parse_pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes()).map_err(JsonApiError::from)?;
        let parameter_names = sent.into_iter().map(|(name, _)| name).collect();
        Ok(Self { caller, realm: realm.key.clone(), vo, query, parameter_names, context: incoming.context })
    }

    /// Returns the query, rejecting any parameter that is not in `allowed`. If a misspelt `issuer` were ignored, the
    /// response could be about a different user.
    pub(super) fn query(&self, allowed: &[&str]) -> Result<&Form, JsonApiError> {
        match self.parameter_names.iter().find(|name| !allowed.contains(&name.as_str())) {
            Some(name) => Err(JsonApiError::bad_request(format!(
                "Unknown parameter {name:?}; expected one of {}",
                allowed.join(", ")
            ))),
            None => Ok(&self.query),
        }
    }

    /// Reads the VO linearizably, with the caller's read access.
    pub(super) async fn read<A: Send>(
        &self,
        services: &Services,
        read: impl Fn(&View<'_>, ReadAccess<'_, View<'_>>, &StoredRecord<Vos>) -> Result<Result<A, Problem>, AbortError>
        + Send
        + Sync,
    ) -> Result<A, JsonApiError> {
        let load = |view: &View<'_>| {
            let read_access = access::authorize_read(view, &self.realm, &self.caller, Permission::ReadVos)?;
            let vo = voms::find_ignoring_case(view, &self.realm, &self.vo)?;
            vo.map_or_else(
                || Ok(Err(not_found("This realm has no such VO", "no-such-vo"))),
                |vo| read(view, read_access, &vo),
            )
        };
        Ok(services.store.view(&self.context.store_request(), Freshness::Linearizable, load).await?.value?)
    }
}

/// Builds a 404 problem of the given kind.
pub(super) fn not_found(detail: impl Into<String>, kind: &'static str) -> Problem {
    Problem::new(StatusCode::NOT_FOUND, detail).with_kind(kind)
}

impl RouteRequirement<Services> for VoCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;

    fn accepts_template(template: &str) -> bool {
        matches_template::<VoPath>(template, &[])
    }

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        Self::from_incoming(incoming, services).await
    }
}
