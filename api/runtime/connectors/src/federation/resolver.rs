//! Searches for a trust chain from an entity upwards, shortest first (§10). Untrusted parties choose the URLs to fetch,
//! so the search is bounded.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use bytes::Bytes;
use http::header::ACCEPT;
use http::{HeaderMap, HeaderValue, Method, StatusCode};
use woad_identity::federation::Anchor;
use woad_identity::text::one_line;
use woad_identity_sources::federation::{Chain, Members, Statement, configuration_url};
use woad_outgoing::{Call, Outgoing, Purpose, Trust};

/// The maximum number of documents fetched for one entity, including those for its trust marks.
const MAX_FETCHED: usize = 32;
/// The maximum size of a document.
const MAX_BYTES: usize = 64 * 1024;
/// The maximum number of intermediates between an entity and its trust anchor.
const MAX_INTERMEDIATES: usize = 4;
/// The maximum number of paths tried. Superiors that refer to each other can produce many paths from few documents.
const MAX_WAYS: usize = 64;
/// The timeout of the whole resolution, which a request is waiting for.
const LONGEST: Duration = Duration::from_secs(8);
/// The maximum number of failure reasons reported.
const MAX_REASONS: usize = 4;

/// The requirements that an entity must meet.
#[derive(Clone, Copy)]
pub(crate) struct Wanted<'a> {
    pub(crate) anchors: &'a [Anchor],
    /// The required entity type.
    pub(crate) kind: &'a str,
    /// The required trust mark types, separated by spaces.
    pub(crate) marks: &'a str,
}

/// An entity that meets the requirements, with its trust chain and resolved metadata.
pub(crate) struct Resolved {
    pub(crate) chain: Chain,
    pub(crate) metadata: Members,
    /// The time at which the chain or one of the trust marks expires.
    pub(crate) ends: u64,
}

/// The paths from one entity that have not been tried yet.
struct Search {
    own: Statement,
    /// Each path holds the statements collected so far and the next superior to query.
    ways: VecDeque<(Vec<Statement>, String)>,
    tried: usize,
}

impl Search {
    fn from(own: Statement) -> Self {
        let ways = own.superiors().take(MAX_WAYS).map(|id| (Vec::new(), id.to_owned())).collect();
        Self { own, ways, tried: 0 }
    }
}

/// Resolves the trust chain of a single entity.
pub(crate) struct Resolver<'a> {
    outgoing: &'a Outgoing,
    purpose: Purpose,
    /// CA certificates in PEM that are trusted for HTTPS in addition to the node's.
    certificates: &'a str,
    now: u64,
    fetched: HashMap<String, Result<String, String>>,
    /// The reasons that the paths tried so far failed.
    reasons: Vec<String>,
}

impl<'a> Resolver<'a> {
    pub(crate) fn new(outgoing: &'a Outgoing, purpose: Purpose, certificates: &'a str, now: u64) -> Self {
        Self { outgoing, purpose, certificates, now, fetched: HashMap::new(), reasons: Vec::new() }
    }

    async fn fetch(&mut self, url: &str) -> Result<String, String> {
        if let Some(known) = self.fetched.get(url) {
            return known.clone();
        }
        if self.fetched.len() >= MAX_FETCHED {
            return Err(format!("more than {MAX_FETCHED} statements would have to be fetched"));
        }
        let headers =
            HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/entity-statement+jwt, */*;q=0.5"))]);
        let trust = Trust { certificates: self.certificates, identity: "" };
        let call = Call { method: Method::GET, url, headers, body: Bytes::new(), longest: MAX_BYTES, trust };
        let got = match self.outgoing.call(self.purpose, call).await {
            Ok(answer) if answer.status == StatusCode::OK => Ok(String::from_utf8_lossy(&answer.body).into_owned()),
            Ok(answer) => Err(format!("{url} responded with {}", answer.status)),
            // More detail would tell untrusted parties which hosts this node can reach.
            Err(error) => {
                tracing::info!(reason = %error, "a federation statement could not be fetched");
                Err(format!("{url} could not be fetched"))
            }
        };
        self.fetched.insert(url.to_owned(), got.clone());
        got
    }

    async fn configuration(&mut self, id: &str) -> Result<Statement, String> {
        let read = Statement::configuration(&self.fetch(&configuration_url(id)).await?, self.now)?;
        if read.subject() == id { Ok(read) } else { Err(format!("the entity configuration of {id} has the subject {}", read.subject())) }
    }

    /// Extends a path by one superior. Returns the chain if it has reached a trust anchor.
    async fn step(
        &mut self,
        search: &mut Search,
        (mut above, superior): (Vec<Statement>, String),
        anchors: &[Anchor],
    ) -> Result<Option<Chain>, String> {
        let own = self.configuration(&superior).await?;
        let url = own.url_about(above.last().map_or(search.own.subject(), Statement::issuer));
        let url = url.ok_or_else(|| format!("{superior} has no federation_fetch_endpoint"))?;
        above.push(Statement::parse(&self.fetch(&url).await?, self.now)?);
        if above.len() <= MAX_INTERMEDIATES {
            let is_new = |id: &&str| *id != superior && above.iter().all(|below| below.subject() != *id);
            let room = MAX_WAYS.saturating_sub(search.tried + search.ways.len());
            search.ways.extend(own.superiors().filter(is_new).take(room).map(|id| (above.clone(), id.to_owned())));
        }
        let anchor = anchors.iter().find(|anchor| anchor.id == superior);
        anchor.map(|anchor| Chain::verify(search.own.clone(), above, (own, anchor))).transpose()
    }

    async fn next(&mut self, search: &mut Search, anchors: &[Anchor]) -> Option<Chain> {
        while let Some(way) = search.ways.pop_front() {
            search.tried += 1;
            match self.step(search, way, anchors).await {
                Ok(Some(chain)) => return Some(chain),
                Ok(None) => {}
                Err(why) => self.reasons.push(why),
            }
        }
        None
    }

    /// Returns the expiry of the entity's trust mark of this type, if it has one whose issuer is under the same trust
    /// anchor.
    async fn mark(&mut self, chain: &Chain, kind: &str, anchors: &[Anchor]) -> Option<u64> {
        for mark in chain.marks(kind, self.now) {
            if chain.has_issued(&mark) {
                return Some(mark.ends);
            }
            let Ok(mut search) = self.configuration(&mark.issuer).await.map(Search::from) else { continue };
            while let Some(its) = self.next(&mut search, anchors).await {
                if its.anchor() == chain.anchor() && its.has_issued(&mark) {
                    return Some(mark.ends.min(its.ends()));
                }
            }
        }
        None
    }

    async fn judge(&mut self, chain: Chain, wanted: Wanted<'_>) -> Result<Resolved, String> {
        let (metadata, mut ends) = (chain.metadata(wanted.kind)?, chain.ends());
        for kind in wanted.marks.split_whitespace() {
            let until = self.mark(&chain, kind, wanted.anchors).await;
            ends = ends
                .min(until.ok_or_else(|| format!("the entity has no trust mark {kind} that is valid under {}", chain.anchor()))?);
        }
        Ok(Resolved { chain, metadata, ends })
    }

    /// Returns the first trust chain under which the entity meets the requirements. `own` is the entity's
    /// configuration, if it sent one.
    pub(crate) async fn resolve(
        mut self,
        id: &str,
        own: Option<Statement>,
        wanted: Wanted<'_>,
    ) -> Result<Resolved, String> {
        let look = async {
            let mut search = Search::from(if let Some(own) = own { own } else { self.configuration(id).await? });
            while let Some(chain) = self.next(&mut search, wanted.anchors).await {
                match self.judge(chain, wanted).await {
                    Ok(resolved) => return Ok(resolved),
                    Err(why) => self.reasons.insert(0, why),
                }
            }
            self.reasons.truncate(MAX_REASONS);
            Err(if self.reasons.is_empty() {
                "none of the entity's superiors leads to a trust anchor that is configured here".to_owned()
            } else {
                self.reasons.join("; ")
            })
        };
        let done = tokio::time::timeout(LONGEST, Box::pin(look))
            .await
            .unwrap_or_else(|_| Err("resolving the entity's trust chain timed out".to_owned()));
        done.map_err(|why| one_line(&why, 1000))
    }
}
