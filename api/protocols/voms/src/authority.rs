//! The attribute authority, which turns a request and the client's certificate into a response.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{Abort, Freshness, Read as _, StoreError, Timestamp, View};
use rustls_pki_types::CertificateDer;
use woad_attribute_certificates::{Content, GenericAttribute, IssueFault, SerialNumber, Signer};
use woad_connectors::{Asker, has_queryable_source};
use woad_grid_certificates::{Presented, Trust};
use woad_http::{CertificateFault, Judge, RequestContext, Services};
use woad_identity::ending::Whose;
use woad_identity::presented::Presented as Credential;
use woad_identity::user::CertificateIdentity;
use woad_identity::voms::{self, Asked, Attributes, Fqan, NoMembers, Refused, SignerCache, Vo};
use woad_identity::{RealmId, VoName, realm};

use crate::reply::{self, Warning};
use crate::{Ask, Dialect, Fault, MembersAsk, Metrics, Reason, Refusal, Request, members};

/// The number of users scanned in one view for a member list.
const PAGE: usize = 1000;
/// The maximum number of members in a list, because the response is built in memory.
const MAX_MEMBERS: usize = 200_000;

/// The request handler shared by all VO listeners.
pub struct Authority {
    services: Services,
    certificates: Judge,
    signers: SignerCache,
    metrics: Metrics,
}

/// The client that makes a request.
pub struct Client<'a> {
    /// The presented certificate chain, leaf first. The client has proved possession of the key.
    pub chain: &'a [CertificateDer<'a>],
    /// The origin of the request.
    pub context: RequestContext,
}

/// Everything needed to issue and log an attribute certificate.
struct Issue {
    attributes: Attributes,
    realm: String,
    signer: Arc<Signer>,
    authority: String,
    longest: Duration,
    now: Timestamp,
}

impl Authority {
    /// Creates an authority over this node's state. `trust` returns the current set of trusted CAs.
    #[must_use]
    pub fn new(services: Services, trust: Arc<dyn Fn() -> Option<Arc<Trust>> + Send + Sync>, metrics: Metrics) -> Self {
        let counts = metrics.clone();
        let certificates = Judge::new(trust, Arc::new(move |reason| counts.certificate_refused(reason)));
        Self { services, certificates, signers: SignerCache::default(), metrics }
    }

    /// Returns the authority's metrics.
    #[must_use]
    pub const fn metrics(&self) -> &Metrics {
        &self.metrics
    }

    /// Returns the bytes to send back, after which the connection is closed.
    pub async fn answer(&self, vo: &VoName, client: &Client<'_>, asked: Result<Request, Refusal>) -> Vec<u8> {
        let (dialect, answer) = match &asked {
            Err(refusal) => (refusal.dialect, Err(refusal.fault.clone())),
            Ok(request) => {
                let dialect = request.dialect();
                let answer = match request {
                    Request::Attributes(ask) => self.attributes(vo, client, ask).await,
                    Request::Members(ask) => self.members(vo, client, ask).await,
                };
                (dialect, answer)
            }
        };
        answer.unwrap_or_else(|fault| {
            self.metrics.refused(vo.as_str(), dialect, fault.reason);
            tracing::info!(
                target: "woad::refused",
                vo = %vo, reason = fault.reason.name(), request_id = %client.context.id,
                peer = client.context.client().map(tracing::field::display),
                "VOMS request rejected: {fault}"
            );
            reply::refusal(dialect, &fault)
        })
    }

    /// Validates the client's certificate and returns its identity. If `host` is set, a server-only certificate is
    /// accepted too.
    fn certificate_of(&self, client: &Client<'_>, host: bool) -> Result<Presented, Fault> {
        let judged = if host { self.certificates.host(client.chain) } else { self.certificates.client(client.chain) };
        judged.map_err(|fault| match fault {
            CertificateFault::Missing => Fault::new(Reason::UnauthenticatedClient, "a client certificate is needed"),
            CertificateFault::NoAuthorities => Fault::new(Reason::Unavailable, fault.to_string()),
            fault => Fault::new(Reason::UnauthenticatedClient, format!("your certificate was refused: {fault}")),
        })
    }

    async fn attributes(&self, vo: &VoName, client: &Client<'_>, ask: &Ask) -> Result<Vec<u8>, Fault> {
        let presented = self.certificate_of(client, false)?;
        let identity = CertificateIdentity::from_der(&presented.certificate)
            .map_err(|fault| Fault::new(Reason::UnauthenticatedClient, format!("your certificate: {fault}")))?;
        let held = voms::held(&presented.attribute_certificates, Some(vo));
        let issue = self.decide(vo, client, &identity, &Asked { held, ..ask.asked.clone() }).await??;
        if let Dialect::Xml { base64, .. } = ask.dialect
            && ask.list
        {
            self.metrics.listed(vo.as_str(), ask.dialect);
            return Ok(reply::list(base64, &issue.attributes.fqans));
        }
        self.issue(vo, client, &presented, &issue, ask)
    }

    /// Determines what may be certified, using the freshest state available. As for tokens, a denial is never based on
    /// a state that no quorum has confirmed.
    async fn decide(
        &self,
        vo: &VoName,
        client: &Client<'_>,
        identity: &CertificateIdentity,
        asked: &Asked,
    ) -> Result<Result<Issue, Fault>, Fault> {
        let (store, request) = (&self.services.store, client.context.request());
        let settings = |view: &View<'_>| {
            let realm = voms::by_name(view, vo)?.map_or(Ok(None), |vo| realm::get(view, &vo.key.0))?;
            let Some(realm) = realm else { return Ok((Duration::ZERO, None)) };
            Ok((realm.row.grace(), has_queryable_source(view, &realm.key)?.then_some(realm.key)))
        };
        let (grace, realm_with_source) =
            store.view(&request, Freshness::Local, settings).await.map_err(unavailable)?.answer;
        let evaluate = |view: &View<'_>| self.evaluate(view, vo, identity, asked);
        let decided = store.view(&request, Freshness::Issuing { grace }, evaluate).await.map_err(unavailable)?;
        // Without a quorum a source's response could not be stored, so the realm's grace covers the source too.
        let is_within_grace = decided.answer.is_ok() && !decided.age.is_zero();
        match realm_with_source {
            _ if is_within_grace => return Ok(decided.answer),
            Some(realm) => self.confirm_holder(&realm, client, identity).await?,
            None if decided.age.is_zero() => return Ok(decided.answer),
            None => {}
        }
        Ok(store.view(&request, Freshness::Linearizable, evaluate).await.map_err(unavailable)?.answer)
    }

    /// Updates the holder's account from their directory or endpoint.
    async fn confirm_holder(
        &self,
        realm: &RealmId,
        client: &Client<'_>,
        identity: &CertificateIdentity,
    ) -> Result<(), Fault> {
        match Asker::of(&self.services, &client.context).confirm_user(realm, Credential::Certificate(identity)).await {
            Ok(true) => Ok(()),
            Ok(false) => {
                let (subject, issuer) = (identity.subject.as_str().to_owned(), identity.issuer.as_str().to_owned());
                Err(Refused::Suspended { subject, issuer }.into())
            }
            Err(woad_connectors::Fault::Store(error)) => Err(unavailable(error)),
            Err(_) => Err(Fault::new(Reason::Unavailable, "your identity source is unavailable, try again")),
        }
    }

    fn evaluate(
        &self,
        view: &View<'_>,
        name: &VoName,
        identity: &CertificateIdentity,
        asked: &Asked,
    ) -> Result<Result<Issue, Fault>, Abort> {
        let Some(vo) = voms::by_name(view, name)? else {
            return Ok(Err(Fault::new(Reason::InternalError, format!("the VO {name} is not served any more"))));
        };
        let attributes = match voms::attributes(view, &vo, identity, asked)? {
            Ok(attributes) => attributes,
            Err(refused) => return Ok(Err(refused.into())),
        };
        self.services.uses.note(&vo.key.0, Whose::Person(attributes.person));
        let signer = self.signers.current(view, &vo)?;
        let Some(signer) = signer else {
            return Ok(Err(Fault::new(
                Reason::InternalError,
                format!("the VO {name} has no certificate to sign with yet"),
            )));
        };
        Ok(Ok(Issue {
            attributes,
            realm: vo.key.0.to_string(),
            signer,
            authority: authority(name, &vo.row),
            longest: Duration::from_secs(vo.row.longest_seconds.into()),
            now: view.now(),
        }))
    }

    fn issue(
        &self,
        vo: &VoName,
        client: &Client<'_>,
        presented: &Presented,
        issue: &Issue,
        ask: &Ask,
    ) -> Result<Vec<u8>, Fault> {
        let seconds = |number: u64| i64::try_from(number).unwrap_or(i64::MAX);
        let now = seconds(issue.now.seconds());
        let asked = ask.lifetime.map(seconds);
        let lifetime = asked.unwrap_or(i64::MAX).min(seconds(issue.longest.as_secs()));
        let Attributes { fqans, generic, ends_ms, .. } = &issue.attributes;
        let ends = if *ends_ms == 0 { i64::MAX } else { seconds(Timestamp(*ends_ms).seconds()) };
        let generic: Vec<_> = generic
            .iter()
            .map(|(name, value)| GenericAttribute {
                name: name.clone(),
                value: value.clone(),
                qualifier: vo.to_string(),
            })
            .collect();
        let random = self.services.random().map_err(|_| Fault::new(Reason::Unavailable, "try again"))?;
        let serial = SerialNumber::from_random(random);
        let issued = issue.signer.issue(&Content {
            holder: presented.subject.der(),
            holder_serial: &presented.serial,
            authority: &issue.authority,
            fqans,
            attributes: &generic,
            targets: &ask.targets,
            serial,
            not_before: now,
            not_after: now.saturating_add(lifetime).min(ends),
        })?;
        let mut warnings = Vec::new();
        if !issue.attributes.in_order {
            warnings.push(Warning::Order);
        }
        let left = issued.not_after - now;
        if asked.is_some_and(|asked| asked > left) {
            warnings.push(Warning::Shortened(left));
        }
        if issue.attributes.left_out > 0 {
            warnings.push(Warning::Subset);
        }
        tracing::info!(
            target: "woad::issued",
            category = "TOKEN",
            "@type" = "AttributeCertificateIssuedEvent",
            realm = issue.realm,
            vo = %vo,
            sub = %issue.attributes.person,
            username = issue.attributes.user_name,
            holder = %presented.subject,
            holder_issuer = %presented.issuer,
            proxies = presented.proxies,
            fqans = fqans.join(" "),
            serial = %serial,
            exp = issued.not_after,
            request_id = %client.context.id,
            peer = client.context.client().map(tracing::field::display),
            "attribute certificate issued"
        );
        self.metrics.issued(vo.as_str(), ask.dialect);
        Ok(reply::certificate(ask.dialect, vo.as_str(), &issued.der, &warnings))
    }

    async fn members(&self, vo: &VoName, client: &Client<'_>, ask: &MembersAsk) -> Result<Vec<u8>, Fault> {
        self.certificate_of(client, true)?;
        if ask.vo != vo.as_str() {
            return Err(Fault::new(Reason::UnknownPath, format!("only the VO {vo} is served here")));
        }
        let of = ask.group.as_deref().map(Fqan::parse).transpose();
        let of = of.map_err(|error| Fault::new(Reason::BadRequest, error.to_string()))?;
        let (store, request) = (&self.services.store, client.context.request());
        let (mut subjects, mut after) = (Vec::new(), None);
        loop {
            let page = |view: &View<'_>| {
                let Some(vo) = voms::by_name(view, vo)? else { return Ok(Err(NoMembers::Closed)) };
                voms::member_list(view, &vo, of.as_ref(), after, PAGE)
            };
            let page = store.view(&request, Freshness::Linearizable, page).await.map_err(unavailable)?.answer?;
            subjects.extend(page.members.into_iter().flat_map(|member| member.subjects));
            if subjects.len() > MAX_MEMBERS {
                let fault = format!("more than {MAX_MEMBERS} members: ask for a group");
                return Err(Fault::new(Reason::BadRequest, fault));
            }
            after = page.next;
            if after.is_none() {
                self.metrics.listed(vo.as_str(), Dialect::Soap);
                return Ok(members::answer(&subjects));
            }
        }
    }
}

/// Returns the URI by which sites identify the issuing authority.
fn authority(name: &VoName, vo: &Vo) -> String {
    format!("{name}://{}:{}", vo.host, vo.port)
}

/// Converts a store error into one that makes clients try the next replica.
#[expect(clippy::needless_pass_by_value, reason = "for map_err")]
fn unavailable(error: StoreError) -> Fault {
    tracing::debug!(%error, "a VOMS request could not be served");
    Fault::new(Reason::Unavailable, "the cluster can't answer now, try again")
}

impl From<Refused> for Fault {
    fn from(refused: Refused) -> Self {
        let reason = match &refused {
            Refused::Suspended { .. } => Reason::SuspendedUser,
            Refused::RulesUnsigned(_) => Reason::FailedToSignAup,
            Refused::NotTheirs(_) | Refused::NotInProxy => Reason::NoSuchAttribute,
            _ => Reason::NoSuchUser,
        };
        Self::new(reason, refused.to_string())
    }
}

impl From<IssueFault> for Fault {
    fn from(fault: IssueFault) -> Self {
        tracing::error!(%fault, "an attribute certificate could not be issued");
        Self::new(Reason::InternalError, fault.to_string())
    }
}

impl From<NoMembers> for Fault {
    fn from(refused: NoMembers) -> Self {
        let reason = match refused {
            NoMembers::Closed => Reason::UnauthenticatedClient,
            NoMembers::NoSuchFqan => Reason::NoSuchAttribute,
        };
        Self::new(reason, refused.to_string())
    }
}
