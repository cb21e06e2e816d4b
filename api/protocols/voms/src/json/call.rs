//! Requests about one of the realm's VOs that carry a valid access token. [`access`] decides what the token permits.

use http::StatusCode;
use raft_store_core::{Abort, Freshness, Stored, View};
use woad_http::form::pairs;
use woad_http::{
    Accepts, BearerCall, Form, Incoming, Problem, Rejection, RequestContext, Requirement, Requires, Services, Shape,
};
use woad_identity::access::{self, Right, Seen};
use woad_identity::voms::{self, Vos};
use woad_identity::{Caller, RealmId, VoName};

use super::fault::HttpFault;

/// A request about a VO, and its caller.
pub(super) struct Call {
    caller: Caller,
    realm: RealmId,
    /// The VO's name in the path.
    vo: String,
    query: Form,
    /// The names of the parameters in the query string.
    names: Vec<String>,
    context: RequestContext,
}

impl Call {
    async fn take(incoming: Incoming, services: &Services) -> Result<Self, Rejection> {
        let call = BearerCall::take(services, incoming, Accepts::Header, Shape::Problem).await?;
        let caller = call.caller();
        let BearerCall { mut incoming, realm, .. } = call;
        let parameters = incoming.path_parameters().await.map_err(HttpFault::Refused)?;
        let query = incoming.query().map_err(HttpFault::from)?;
        let sent = pairs(incoming.parts.uri.query().unwrap_or_default().as_bytes()).map_err(HttpFault::from)?;
        let names = sent.into_iter().map(|(name, _)| name).collect();
        let vo = parameters.into_iter().next().unwrap_or_default();
        Ok(Self { caller, realm: realm.key, vo, query, names, context: incoming.context })
    }

    /// Returns the query, rejecting any parameter that is not in `known`. If a misspelt `issuer` were ignored, the
    /// response could be about a different user.
    pub(super) fn query(&self, known: &[&str]) -> Result<&Form, HttpFault> {
        match self.names.iter().find(|name| !known.contains(&name.as_str())) {
            Some(name) => {
                Err(HttpFault::bad(format!("Unknown parameter {name:?}; expected one of {}", known.join(", "))))
            }
            None => Ok(&self.query),
        }
    }

    /// Reads the VO linearizably, with the caller's read access.
    pub(super) async fn read<A: Send>(
        &self,
        services: &Services,
        read: impl Fn(&View<'_>, Seen<'_, View<'_>>, &Stored<Vos>) -> Result<Result<A, Problem>, Abort> + Send + Sync,
    ) -> Result<A, HttpFault> {
        // VO names are all lower case, so the name in the path can be matched case-insensitively.
        let name = VoName::parse(&self.vo.to_ascii_lowercase()).ok();
        let look = |view: &View<'_>| {
            let seen = access::see(view, &self.realm, &self.caller, Right::ReadVos)?;
            let vo = name.as_ref().map(|name| voms::get(view, &self.realm, name)).transpose()?.flatten();
            vo.map_or_else(|| Ok(Err(not_found("This realm has no such VO", "no-such-vo"))), |vo| read(view, seen, &vo))
        };
        Ok(services.store.view(&self.context.request(), Freshness::Linearizable, look).await?.answer?)
    }
}

/// Builds a 404 problem of the given kind.
pub(super) fn not_found(detail: impl Into<String>, kind: &'static str) -> Problem {
    Problem::new(StatusCode::NOT_FOUND, detail).of_kind(kind)
}

impl Requirement<Services> for Call {
    const REQUIRES: Requires = Requires::AccessToken;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        Self::take(incoming, services).await
    }
}
