//! The attribute authority, which turns a request and the client's certificate into a response.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{AbortError, Freshness, Read as _, StoreError, Timestamp, View};
use rustls_pki_types::CertificateDer;
use woad_attribute_certificates::{
    AttributeCertificateContent, AttributeCertificateSigner, GenericAttribute, IssuanceError, SerialNumber,
};
use woad_connectors::hooks::{HookClient, HookRejection};
use woad_connectors::{SourceRequestContext, has_queryable_source};
use woad_grid_certificates::{CaTrustStore, ValidatedChain};
use woad_http::{ClientCertError, ClientCertValidator, RequestContext, Services};
use woad_identity::authentication::hook::{HookAnswers, HookQuery};
use woad_identity::authentication::sign_in_rule::RuleDecision;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::protocols::voms::{
    self, Fqan, FqanRequest, MemberListError, SignerCache, Vo, VomsAttributes, VomsDenial,
};
use woad_identity::realms::realm;
use woad_identity::tokens::credential_holder::PresentedCredential as Credential;
use woad_identity::users::user::CertificateIdentity;
use woad_identity::{RealmId, RecordKey as _, VoName};

use crate::response::{self, VomsWarning};
use crate::{
    AttributeRequest, Dialect, ListMembersRequest, RequestParseError, VomsError, VomsErrorCode, VomsMetrics,
    VomsRequest, members,
};

/// The number of users scanned in one view for a member list.
const PAGE_SIZE: usize = 1000;
/// The maximum number of members in a list, because the response is built in memory.
const MAX_MEMBERS: usize = 200_000;

/// The request handler shared by all VO listeners.
pub struct AttributeAuthority {
    services: Services,
    validator: ClientCertValidator,
    signers: SignerCache,
    metrics: VomsMetrics,
}

/// The client that makes a request.
pub struct ClientInfo<'a> {
    /// The presented certificate chain, leaf first. The client has proved possession of the key.
    pub chain: &'a [CertificateDer<'a>],
    /// The origin of the request.
    pub context: RequestContext,
}

/// Everything needed to issue and log an attribute certificate.
struct IssuancePlan {
    attributes: VomsAttributes,
    realm: String,
    signer: Arc<AttributeCertificateSigner>,
    authority_uri: String,
    max_lifetime: Duration,
    now: Timestamp,
}

/// The state of a request that is not denied.
enum Authorization {
    Granted(Box<IssuancePlan>),
    HooksPending(Box<HookQuery>),
    /// A sign-in rule of this realm denies the holder.
    DeniedByRule(RealmId, Box<RuleDecision>),
}

/// Whether a server-only certificate is accepted from a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum HostCertificates {
    Accept,
    Reject,
}

impl AttributeAuthority {
    /// Creates an authority over this node's state. `trust` returns the current set of trusted CAs.
    #[must_use]
    pub fn new(
        services: Services,
        trust: Arc<dyn Fn() -> Option<Arc<CaTrustStore>> + Send + Sync>,
        metrics: VomsMetrics,
    ) -> Self {
        let counters = metrics.clone();
        let certificates =
            ClientCertValidator::new(trust, Arc::new(move |reason| counters.record_certificate_rejected(reason)));
        Self { services, validator: certificates, signers: SignerCache::default(), metrics }
    }

    /// Returns the authority's metrics.
    #[must_use]
    pub const fn metrics(&self) -> &VomsMetrics {
        &self.metrics
    }

    /// Returns the bytes to send back, after which the connection is closed.
    pub async fn respond(
        &self,
        vo: &VoName,
        client: &ClientInfo<'_>,
        requested: Result<VomsRequest, RequestParseError>,
    ) -> Vec<u8> {
        let (dialect, response) = match &requested {
            Err(rejection) => (rejection.dialect, Err(rejection.error.clone())),
            Ok(request) => {
                let dialect = request.dialect();
                let response = match request {
                    VomsRequest::Attributes(params) => self.handle_attributes(vo, client, params).await,
                    VomsRequest::Members(params) => self.handle_members(vo, client, params).await,
                };
                (dialect, response)
            }
        };
        response.unwrap_or_else(|error| {
            self.metrics.record_rejected(vo.as_str(), dialect, error.code);
            tracing::info!(
                target: "woad::refused",
                vo = %vo, reason = error.code.name(), request_id = %client.context.id,
                peer = client.context.client_ip().map(tracing::field::display),
                "VOMS request rejected: {error}"
            );
            response::render_error(dialect, &error)
        })
    }

    /// Validates the client's certificate and returns its identity.
    fn validate_client_certificate(
        &self,
        client: &ClientInfo<'_>,
        hosts: HostCertificates,
    ) -> Result<ValidatedChain, VomsError> {
        let validated = if hosts == HostCertificates::Accept {
            self.validator.validate_host(client.chain)
        } else {
            self.validator.validate_client(client.chain)
        };
        validated.map_err(|error| match error {
            ClientCertError::Missing => {
                VomsError::new(VomsErrorCode::UnauthenticatedClient, "a client certificate is required")
            }
            ClientCertError::NoTrustedCas => VomsError::new(VomsErrorCode::Unavailable, error.to_string()),
            error => {
                VomsError::new(VomsErrorCode::UnauthenticatedClient, format!("your certificate was rejected: {error}"))
            }
        })
    }

    async fn handle_attributes(
        &self,
        vo: &VoName,
        client: &ClientInfo<'_>,
        params: &AttributeRequest,
    ) -> Result<Vec<u8>, VomsError> {
        let presented = self.validate_client_certificate(client, HostCertificates::Reject)?;
        let identity = CertificateIdentity::from_der(&presented.certificate).map_err(|error| {
            VomsError::new(VomsErrorCode::UnauthenticatedClient, format!("your certificate: {error}"))
        })?;
        let held_fqans = voms::proxy_fqans(&presented.attribute_certificates, Some(vo));
        let requested = FqanRequest { proxy_fqans: held_fqans, ..params.fqans.clone() };
        let mut hooks = HookClient::new(&self.services, &client.context);
        let plan = loop {
            match self.authorize(vo, client, &identity, &requested, hooks.answers()).await?? {
                Authorization::Granted(plan) => break plan,
                Authorization::HooksPending(query) => hooks.ask(&query).await?,
                Authorization::DeniedByRule(realm, decision) => {
                    self.services.record_rule_denial(&realm, &decision, None, client.context.client_ip());
                    return Err(VomsDenial::DeniedByRule(decision).into());
                }
            }
        };
        if let Dialect::Xml { base64, .. } = params.dialect
            && params.list_only
        {
            self.metrics.record_listed(vo.as_str(), params.dialect);
            return Ok(response::render_fqan_list(base64, &plan.attributes.fqans));
        }
        self.issue(vo, client, &presented, &plan, params)
    }

    /// Determines what may be certified, using the freshest state available. As for tokens, a denial is never based on
    /// a state that no quorum has confirmed.
    async fn authorize(
        &self,
        vo: &VoName,
        client: &ClientInfo<'_>,
        identity: &CertificateIdentity,
        requested: &FqanRequest,
        answers: &HookAnswers,
    ) -> Result<Result<Authorization, VomsError>, VomsError> {
        let store = &self.services.store;
        let request = client.context.store_request();
        let load_settings = |view: &View<'_>| {
            let realm = voms::find_by_name(view, vo)?.map_or(Ok(None), |vo| realm::get(view, vo.realm_id()))?;
            let Some(realm) = realm else { return Ok((Duration::ZERO, None)) };
            Ok((realm.row.grace(), has_queryable_source(view, &realm.key)?.then_some(realm.key)))
        };
        let (grace, realm_with_source) =
            store.view(&request, Freshness::Local, load_settings).await.map_err(unavailable)?.value;
        let evaluate = |view: &View<'_>| self.evaluate(view, vo, identity, requested, answers);
        let decision = store.view(&request, Freshness::Issuing { grace }, evaluate).await.map_err(unavailable)?;
        // Without a quorum a source's response could not be stored, so the realm's grace covers the source too.
        let is_denied = matches!(decision.value, Err(_) | Ok(Authorization::DeniedByRule(..)));
        let is_within_grace = !is_denied && !decision.age.is_zero();
        match realm_with_source {
            _ if is_within_grace => return Ok(decision.value),
            Some(realm) => self.refresh_holder(&realm, client, identity).await?,
            None if decision.age.is_zero() => return Ok(decision.value),
            None => {}
        }
        Ok(store.view(&request, Freshness::Linearizable, evaluate).await.map_err(unavailable)?.value)
    }

    /// Updates the holder's account from their directory or endpoint.
    async fn refresh_holder(
        &self,
        realm: &RealmId,
        client: &ClientInfo<'_>,
        identity: &CertificateIdentity,
    ) -> Result<(), VomsError> {
        match SourceRequestContext::anonymous(&self.services, &client.context)
            .confirm_user(realm, Credential::Certificate(identity))
            .await
        {
            Ok(true) => Ok(()),
            Ok(false) => {
                let subject = identity.subject.as_str().to_owned();
                let issuer = identity.issuer.as_str().to_owned();
                Err(VomsDenial::Suspended { subject, issuer }.into())
            }
            Err(woad_connectors::ConnectorError::Store(error)) => Err(unavailable(error)),
            Err(_) => Err(VomsError::new(VomsErrorCode::Unavailable, "your identity source is unavailable, try again")),
        }
    }

    fn evaluate(
        &self,
        view: &View<'_>,
        name: &VoName,
        identity: &CertificateIdentity,
        requested: &FqanRequest,
        answers: &HookAnswers,
    ) -> Result<Result<Authorization, VomsError>, AbortError> {
        let Some(vo) = voms::find_by_name(view, name)? else {
            return Ok(Err(VomsError::new(VomsErrorCode::InternalError, format!("the VO {name} is no longer served"))));
        };
        let resolved = voms::resolve_attributes(view, &vo, identity, requested)?;
        if let Some(query) = voms::find_pending_hooks(view, &vo, identity, &resolved, answers)? {
            return Ok(Ok(Authorization::HooksPending(query)));
        }
        let attributes = match resolved {
            Ok(attributes) => attributes,
            Err(VomsDenial::DeniedByRule(decision)) => {
                return Ok(Ok(Authorization::DeniedByRule(vo.realm_id().clone(), decision)));
            }
            Err(denial) => return Ok(Err(denial.into())),
        };
        self.services.activity.record(&vo.key.0, LifecycleSubject::User(attributes.user_id));
        let signer = self.signers.current(view, &vo)?;
        let Some(signer) = signer else {
            return Ok(Err(VomsError::new(
                VomsErrorCode::InternalError,
                format!("the VO {name} has no signing certificate yet"),
            )));
        };
        Ok(Ok(Authorization::Granted(Box::new(IssuancePlan {
            attributes,
            realm: vo.realm_id().to_string(),
            signer,
            authority_uri: authority_uri(name, &vo.row),
            max_lifetime: Duration::from_secs(vo.row.max_lifetime_seconds.into()),
            now: view.now(),
        }))))
    }

    fn issue(
        &self,
        vo: &VoName,
        client: &ClientInfo<'_>,
        presented: &ValidatedChain,
        plan: &IssuancePlan,
        params: &AttributeRequest,
    ) -> Result<Vec<u8>, VomsError> {
        let to_i64 = |number: u64| i64::try_from(number).unwrap_or(i64::MAX);
        let now = to_i64(plan.now.seconds());
        let requested = params.lifetime_seconds.map(to_i64);
        let lifetime = requested.unwrap_or(i64::MAX).min(to_i64(plan.max_lifetime.as_secs()));
        let VomsAttributes { fqans, generic_attributes: generic, expires_ms, .. } = &plan.attributes;
        let expires_at = if *expires_ms == 0 { i64::MAX } else { to_i64(Timestamp(*expires_ms).seconds()) };
        let generic: Vec<_> = generic
            .iter()
            .map(|(name, value)| GenericAttribute {
                name: name.clone(),
                value: value.clone(),
                qualifier: vo.to_string(),
            })
            .collect();
        let random = self
            .services
            .random()
            .map_err(|_| VomsError::new(VomsErrorCode::Unavailable, "temporary failure, try again"))?;
        let serial = SerialNumber::from_random(random);
        let issued = plan.signer.issue(&AttributeCertificateContent {
            holder: presented.subject.der(),
            holder_serial: &presented.serial,
            policy_authority: &plan.authority_uri,
            fqans,
            attributes: &generic,
            targets: &params.targets,
            serial,
            not_before: now,
            not_after: now.saturating_add(lifetime).min(expires_at),
        })?;
        let mut warnings = Vec::new();
        if !plan.attributes.is_order_satisfied {
            warnings.push(VomsWarning::OrderNotSatisfied);
        }
        let remaining = issued.not_after - now;
        if requested.is_some_and(|requested| requested > remaining) {
            warnings.push(VomsWarning::LifetimeShortened(remaining));
        }
        if plan.attributes.omitted_count > 0 {
            warnings.push(VomsWarning::AttributesOmitted);
        }
        tracing::info!(
            target: "woad::issued",
            category = "TOKEN",
            "@type" = "AttributeCertificateIssuedEvent",
            realm = plan.realm,
            vo = %vo,
            sub = %plan.attributes.user_id,
            username = plan.attributes.user_name,
            holder = %presented.subject,
            holder_issuer = %presented.issuer,
            proxies = presented.proxy_count,
            fqans = fqans.join(" "),
            serial = %serial,
            exp = issued.not_after,
            request_id = %client.context.id,
            peer = client.context.client_ip().map(tracing::field::display),
            "attribute certificate issued"
        );
        self.metrics.record_issued(vo.as_str(), params.dialect);
        Ok(response::render_certificate(params.dialect, vo.as_str(), &issued.der, &warnings))
    }

    async fn handle_members(
        &self,
        vo: &VoName,
        client: &ClientInfo<'_>,
        params: &ListMembersRequest,
    ) -> Result<Vec<u8>, VomsError> {
        self.validate_client_certificate(client, HostCertificates::Accept)?;
        if params.vo != vo.as_str() {
            return Err(VomsError::new(VomsErrorCode::UnknownPath, format!("only the VO {vo} is served here")));
        }
        let fqan = params.group.as_deref().map(Fqan::parse).transpose();
        let fqan = fqan.map_err(|error| VomsError::new(VomsErrorCode::BadRequest, error.to_string()))?;
        let store = &self.services.store;
        let request = client.context.store_request();
        let mut subjects = Vec::new();
        let mut after = None;
        loop {
            let load_page = |view: &View<'_>| {
                let Some(vo) = voms::find_by_name(view, vo)? else { return Ok(Err(MemberListError::NotPublished)) };
                voms::list_published_members(view, &vo, fqan.as_ref(), after, PAGE_SIZE)
            };
            let page = store.view(&request, Freshness::Linearizable, load_page).await.map_err(unavailable)?.value?;
            subjects.extend(page.members.into_iter().flat_map(|member| member.subjects));
            if subjects.len() > MAX_MEMBERS {
                let failure = format!("more than {MAX_MEMBERS} members match: request a single group");
                return Err(VomsError::new(VomsErrorCode::BadRequest, failure));
            }
            after = page.next;
            if after.is_none() {
                self.metrics.record_listed(vo.as_str(), Dialect::Soap);
                return Ok(members::render_list(&subjects));
            }
        }
    }
}

/// Returns the URI by which sites identify the issuing authority.
fn authority_uri(name: &VoName, vo: &Vo) -> String {
    format!("{name}://{}:{}", vo.host, vo.port)
}

/// Converts a store error into one that makes clients try the next replica.
#[expect(clippy::needless_pass_by_value, reason = "for map_err")]
fn unavailable(error: StoreError) -> VomsError {
    tracing::debug!(%error, "a VOMS request could not be served");
    VomsError::new(VomsErrorCode::Unavailable, "the cluster is temporarily unavailable, try again")
}

impl From<VomsDenial> for VomsError {
    fn from(denial: VomsDenial) -> Self {
        let reason = match &denial {
            VomsDenial::Suspended { .. } => VomsErrorCode::SuspendedUser,
            VomsDenial::AupUnsigned(_) => VomsErrorCode::FailedToSignAup,
            VomsDenial::FqanNotHeld(_) | VomsDenial::NotInProxy => VomsErrorCode::NoSuchAttribute,
            _ => VomsErrorCode::NoSuchUser,
        };
        Self::new(reason, denial.to_string())
    }
}

impl From<HookRejection> for VomsError {
    fn from(rejection: HookRejection) -> Self {
        match rejection.into_denial() {
            Ok(message) => Self::new(VomsErrorCode::NoSuchUser, format!("User is not authorized: {message}")),
            Err(unavailable) => Self::new(VomsErrorCode::Unavailable, unavailable.text()),
        }
    }
}

impl From<IssuanceError> for VomsError {
    fn from(error: IssuanceError) -> Self {
        tracing::error!(fault = %error, "an attribute certificate could not be issued");
        Self::new(VomsErrorCode::InternalError, error.to_string())
    }
}

impl From<MemberListError> for VomsError {
    fn from(denial: MemberListError) -> Self {
        let reason = match denial {
            MemberListError::NotPublished => VomsErrorCode::UnauthenticatedClient,
            MemberListError::FqanNotFound => VomsErrorCode::NoSuchAttribute,
        };
        Self::new(reason, denial.to_string())
    }
}
