//! Searches for a trust chain from an entity upwards, shortest first (OpenID Federation §10). Untrusted parties choose
//! the URLs to fetch, so the search is bounded.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use bytes::Bytes;
use http::header::ACCEPT;
use http::{HeaderMap, HeaderValue, Method, StatusCode};
use serde_json::Value;
use woad_identity::protocols::openid_federation::TrustAnchor;
use woad_identity::text::to_single_line;
use woad_identity_sources::federation::{EntityStatement, JsonObject, TrustChain, configuration_url};
use woad_outgoing::{OutgoingClient, OutgoingRequest, RequestPurpose, TlsOverrides};

/// The maximum number of documents fetched for one entity, including those for its trust marks.
const MAX_DOCUMENTS: usize = 32;
/// The maximum size of a document.
const MAX_DOCUMENT_BYTES: usize = 64 * 1024;
/// The maximum number of intermediates between an entity and its trust anchor.
const MAX_INTERMEDIATES: usize = 4;
/// The maximum number of paths tried. Superiors that refer to each other can produce many paths from few documents.
const MAX_PATHS: usize = 64;
/// The timeout of the whole resolution, which a request is waiting for.
const RESOLVE_TIMEOUT: Duration = Duration::from_secs(8);
/// The maximum number of failure reasons reported.
const MAX_REASONS: usize = 4;

/// The requirements that an entity must meet.
#[derive(Clone, Copy)]
pub(crate) struct EntityRequirements<'a> {
    pub(crate) anchors: &'a [TrustAnchor],
    /// The required entity type.
    pub(crate) entity_type: &'a str,
    /// The required trust mark types, separated by spaces.
    pub(crate) trust_marks: &'a str,
    /// The values for omitted metadata parameters.
    pub(crate) defaults: &'a JsonObject,
}

/// An entity that meets the requirements, with its trust chain and resolved metadata.
pub(crate) struct ResolvedEntity {
    pub(crate) chain: TrustChain,
    pub(crate) metadata: JsonObject,
    /// The time at which the chain, one of the trust marks or the signed key set expires.
    pub(crate) expires_at: u64,
    /// The redirect URIs that the entity's `sector_identifier_uri` lists, if it asks for pairwise subjects there.
    pub(crate) sector_redirect_uris: Option<Vec<String>>,
}

/// The paths from one entity that have not been tried yet.
struct ChainSearch {
    configuration: EntityStatement,
    /// Each path holds the statements collected so far and the next superior to query.
    paths: VecDeque<(Vec<EntityStatement>, String)>,
    paths_tried: usize,
}

impl ChainSearch {
    fn new(configuration: EntityStatement) -> Self {
        let paths = configuration.authority_hints().take(MAX_PATHS).map(|id| (Vec::new(), id.to_owned())).collect();
        Self { configuration, paths, paths_tried: 0 }
    }
}

/// Resolves the trust chain of a single entity.
pub(crate) struct TrustChainResolver<'a> {
    outgoing: &'a OutgoingClient,
    purpose: RequestPurpose,
    /// CA certificates in PEM that are trusted for HTTPS in addition to the node's.
    ca_certificates_pem: &'a str,
    now_secs: u64,
    fetched: HashMap<String, Result<String, String>>,
    /// The reasons that the paths tried so far failed.
    failure_reasons: Vec<String>,
}

impl<'a> TrustChainResolver<'a> {
    pub(crate) fn new(
        outgoing: &'a OutgoingClient,
        purpose: RequestPurpose,
        certificates: &'a str,
        now_secs: u64,
    ) -> Self {
        Self {
            outgoing,
            purpose,
            ca_certificates_pem: certificates,
            now_secs,
            fetched: HashMap::new(),
            failure_reasons: Vec::new(),
        }
    }

    async fn fetch(&mut self, url: &str) -> Result<String, String> {
        if let Some(cached) = self.fetched.get(url) {
            return cached.clone();
        }
        if self.fetched.len() >= MAX_DOCUMENTS {
            return Err(format!("more than {MAX_DOCUMENTS} statements would have to be fetched"));
        }
        let headers =
            HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/entity-statement+jwt, */*;q=0.5"))]);
        let trust = TlsOverrides { certificates: self.ca_certificates_pem, identity: "" };
        let call = OutgoingRequest {
            method: Method::GET,
            url,
            headers,
            body: Bytes::new(),
            max_response_bytes: MAX_DOCUMENT_BYTES,
            tls_overrides: trust,
        };
        let result = match self.outgoing.request(self.purpose, call).await {
            Ok(response) if response.status == StatusCode::OK => {
                Ok(String::from_utf8_lossy(&response.body).into_owned())
            }
            Ok(response) => Err(format!("{url} responded with {}", response.status)),
            // More detail would tell untrusted parties which hosts this node can reach.
            Err(error) => {
                tracing::info!(reason = %error, "a federation statement could not be fetched");
                Err(format!("{url} could not be fetched"))
            }
        };
        self.fetched.insert(url.to_owned(), result.clone());
        result
    }

    async fn fetch_configuration(&mut self, id: &str) -> Result<EntityStatement, String> {
        let statement =
            EntityStatement::parse_configuration(&self.fetch(&configuration_url(id)).await?, self.now_secs)?;
        if statement.subject() == id {
            Ok(statement)
        } else {
            Err(format!("the entity configuration of {id} has the subject {}", statement.subject()))
        }
    }

    /// Extends a path by one superior. Returns the chain if it has reached a trust anchor.
    async fn extend_path(
        &mut self,
        search: &mut ChainSearch,
        mut statements: Vec<EntityStatement>,
        superior: String,
        anchors: &[TrustAnchor],
    ) -> Result<Option<TrustChain>, String> {
        let configuration = self.fetch_configuration(&superior).await?;
        let url =
            configuration.fetch_url(statements.last().map_or(search.configuration.subject(), EntityStatement::issuer));
        let url = url.ok_or_else(|| format!("{superior} has no federation_fetch_endpoint"))?;
        let statement = EntityStatement::parse(&self.fetch(&url).await?, self.now_secs)?;
        if statement.issuer() != superior {
            return Err(format!("{superior} returned a statement that {} issued", statement.issuer()));
        }
        statements.push(statement);
        if statements.len() <= MAX_INTERMEDIATES {
            let is_new = |id: &&str| *id != superior && statements.iter().all(|below| below.subject() != *id);
            let capacity = MAX_PATHS.saturating_sub(search.paths_tried + search.paths.len());
            search.paths.extend(
                configuration
                    .authority_hints()
                    .filter(is_new)
                    .take(capacity)
                    .map(|id| (statements.clone(), id.to_owned())),
            );
        }
        let anchor = anchors.iter().find(|anchor| anchor.id == superior);
        anchor
            .map(|anchor| TrustChain::verify(search.configuration.clone(), statements, configuration, anchor))
            .transpose()
    }

    async fn next_chain(&mut self, search: &mut ChainSearch, anchors: &[TrustAnchor]) -> Option<TrustChain> {
        while let Some((statements, superior)) = search.paths.pop_front() {
            search.paths_tried += 1;
            match self.extend_path(search, statements, superior, anchors).await {
                Ok(Some(chain)) => return Some(chain),
                Ok(None) => {}
                Err(reason) => self.failure_reasons.push(reason),
            }
        }
        None
    }

    /// Returns the expiry of the entity's trust mark of this type, if it has one whose issuer is under the same trust
    /// anchor.
    async fn find_trust_mark_expiry(&mut self, chain: &TrustChain, kind: &str, anchors: &[TrustAnchor]) -> Option<u64> {
        for trust_mark in chain.trust_marks(kind, self.now_secs) {
            if chain.has_issued(&trust_mark) {
                return Some(trust_mark.expires_at);
            }
            let Ok(mut search) = self.fetch_configuration(&trust_mark.issuer).await.map(ChainSearch::new) else {
                continue;
            };
            while let Some(issuer_chain) = self.next_chain(&mut search, anchors).await {
                if issuer_chain.anchor() == chain.anchor() && issuer_chain.has_issued(&trust_mark) {
                    return Some(trust_mark.expires_at.min(issuer_chain.expires_at()));
                }
            }
        }
        None
    }

    async fn check_requirements(
        &mut self,
        chain: TrustChain,
        requirements: EntityRequirements<'_>,
    ) -> Result<ResolvedEntity, String> {
        let mut metadata = chain.resolve_metadata(requirements.entity_type, requirements.defaults)?;
        let mut expires_at = chain.expires_at();
        for kind in requirements.trust_marks.split_whitespace() {
            let mark_expiry = self.find_trust_mark_expiry(&chain, kind, requirements.anchors).await;
            expires_at = expires_at.min(mark_expiry.ok_or_else(|| {
                format!("the entity has no trust mark {kind} that is valid under {}", chain.anchor())
            })?);
        }
        if let Some(url) = metadata.get("signed_jwks_uri").and_then(Value::as_str)
            && !metadata.contains_key("jwks")
            && !metadata.contains_key("jwks_uri")
        {
            let (keys, keys_expire_at) = chain.verify_signed_jwks(&self.fetch(url).await?, self.now_secs)?;
            metadata.insert("jwks".to_owned(), keys);
            expires_at = expires_at.min(keys_expire_at);
        }
        let sector_redirect_uris = self.fetch_sector(&metadata).await?;
        Ok(ResolvedEntity { chain, metadata, expires_at, sector_redirect_uris })
    }

    async fn fetch_sector(&mut self, metadata: &JsonObject) -> Result<Option<Vec<String>>, String> {
        let text = |name| metadata.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
        let (Some("pairwise"), Some(url)) = (text("subject_type"), text("sector_identifier_uri")) else {
            return Ok(None);
        };
        serde_json::from_str(&self.fetch(url).await?)
            .map(Some)
            .map_err(|_| format!("{url} is not a JSON array of URIs"))
    }

    /// Returns the first trust chain under which the entity meets the requirements. `configuration` is the entity's
    /// configuration, if it sent one.
    pub(crate) async fn resolve(
        mut self,
        id: &str,
        configuration: Option<EntityStatement>,
        requirements: EntityRequirements<'_>,
    ) -> Result<ResolvedEntity, String> {
        let resolution = async {
            let mut search = ChainSearch::new(if let Some(configuration) = configuration {
                configuration
            } else {
                self.fetch_configuration(id).await?
            });
            while let Some(chain) = self.next_chain(&mut search, requirements.anchors).await {
                match self.check_requirements(chain, requirements).await {
                    Ok(resolved) => return Ok(resolved),
                    Err(reason) => self.failure_reasons.insert(0, reason),
                }
            }
            self.failure_reasons.truncate(MAX_REASONS);
            Err(if self.failure_reasons.is_empty() {
                "none of the entity's superiors leads to a trust anchor that is configured here".to_owned()
            } else {
                self.failure_reasons.join("; ")
            })
        };
        let result = tokio::time::timeout(RESOLVE_TIMEOUT, Box::pin(resolution))
            .await
            .unwrap_or_else(|_| Err("resolving the entity's trust chain timed out".to_owned()));
        result.map_err(|reason| to_single_line(&reason, 1000))
    }
}
