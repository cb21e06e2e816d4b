//! Fetches client ID metadata documents before the request that needs them is evaluated (ADR 0071).

mod cache;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use http::HeaderValue;
use http::header::CONTENT_TYPE;
use raft_store_core::store::BoxFuture;
use raft_store_core::{Freshness, Read as _, StoreError, StoredRecord, Timestamp};
use serde::de::IgnoredAny;
use woad_http::client_keys::cache_ttl;
use woad_http::{RequestContext, Services};
use woad_identity::clients::client::registration::document::{
    self, DocumentError, FetchNeed, FetchedDocument, MAX_DOCUMENT_BYTES,
};
use woad_identity::ids::MAX_CLIENT_ID;
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, ClientId};
use woad_outgoing::{FetchError, RequestPurpose};

use crate::federation::register_automatically;
use cache::{DocumentCache, FetchResult};

/// The document that was needed, if any, or the reason why the request must be rejected.
pub type DocumentResult = Result<Option<Arc<FetchedDocument>>, DocumentError>;

/// The action to take for a client that is not stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IfUnknown {
    /// Return its document, for the authorization request to carry.
    Fetch,
    /// Fail with [`DocumentError::NotStored`].
    Reject,
    /// Leave it to client authentication.
    Ignore,
}

/// Resolves documents on behalf of one request.
pub struct DocumentResolver<'a> {
    /// The shared services.
    pub services: &'a Services,
    /// The request.
    pub context: &'a RequestContext,
    /// The request's realm.
    pub realm: &'a StoredRecord<Realms>,
}

impl DocumentResolver<'_> {
    /// Brings a stored client up to date with its document, or treats an unknown one as `if_unknown` specifies. Does
    /// nothing for ordinary clients.
    ///
    /// # Errors
    /// Inner error: the document is rejected, which is logged. Outer error: when the store fails.
    pub async fn resolve(&self, client_id: &str, if_unknown: IfUnknown) -> Result<DocumentResult, StoreError> {
        if !document::is_candidate(&self.realm.row, client_id) {
            return Ok(Ok(None));
        }
        let result = match document::parse_client_id(client_id) {
            Ok(id) => self.resolve_url(&id, if_unknown).await?,
            Err(_) if if_unknown == IfUnknown::Ignore => Ok(None),
            Err(error) => Err(error),
        };
        let client_id = client_id.get(..client_id.len().min(MAX_CLIENT_ID)).unwrap_or_default();
        Ok(result.inspect_err(|error| tracing::info!(client_id, reason = %error, "client metadata document rejected")))
    }

    fn caller(&self) -> Caller {
        Caller::anonymous(self.context.client_ip(), self.context.id.as_ref())
    }

    fn resolve_url<'a>(
        &'a self,
        id: &'a ClientId,
        if_unknown: IfUnknown,
    ) -> BoxFuture<'a, Result<DocumentResult, StoreError>> {
        Box::pin(async move {
            let request = self.context.store_request();
            let lookup = self.services.store.view(&request, Freshness::Linearizable, |view| {
                let need = document::find_fetch_need(view, &self.realm.key, id)?;
                Ok((need, document::has_outdated_scopes(view, &self.realm.key, id)?, view.now()))
            });
            let (need, has_outdated_scopes, now) = lookup.await?.value;
            if has_outdated_scopes && need.is_ok() {
                let (store, request, caller) = (&self.services.store, self.context.store_request(), self.caller());
                store.transact(&request, |tx| document::update_scopes(tx, &self.realm.key, id, &caller)).await?;
            }
            let need = match (need, if_unknown) {
                (Ok(None), _) | (Ok(Some(FetchNeed::NewClient { .. })) | Err(_), IfUnknown::Ignore) => {
                    return Ok(Ok(None));
                }
                (Ok(Some(FetchNeed::NewClient { .. })), IfUnknown::Reject) => return Ok(Err(DocumentError::NotStored)),
                (Err(error), _) => return Ok(Err(error)),
                (Ok(Some(need)), _) => need,
            };
            let is_within_grace = matches!(need, FetchNeed::Refresh { is_within_grace: true });
            Ok(match self.load(id, &need, now).await? {
                Err(error) if is_within_grace && error.is_transient() => Ok(None),
                Err(error) if matches!(need, FetchNeed::Refresh { .. }) && !error.is_transient() => {
                    let (store, request, caller) = (&self.services.store, self.context.store_request(), self.caller());
                    store
                        .transact(&request, |tx| {
                            document::record_rejection(tx, &self.realm.key, id, now, error, &caller)
                        })
                        .await?;
                    Err(error)
                }
                result => result,
            })
        })
    }

    /// Takes the document from the cache or its server, and applies it.
    async fn load(&self, id: &ClientId, need: &FetchNeed, now: Timestamp) -> Result<DocumentResult, StoreError> {
        let cache = self.services.extension::<DocumentCache>();
        let slot = cache.slot(&self.realm.key, id, now);
        let mut last = slot.lock_owned().await;
        if let Some(cached) = last.get(now) {
            drop(last);
            return Ok(self.apply(cached, need).await?.map(Some));
        }
        // Stored clients need no budget, because their number is limited. So requests for others cannot starve them.
        if let FetchNeed::NewClient { source } = need {
            if self.services.device_flow.admit(self.context, "metadata documents").is_err()
                || !cache.admit(&self.realm.key, source, now)
            {
                self.services.metrics.record_client_document_fetch("throttled");
                return Ok(Err(DocumentError::RateLimited));
            }
            if register_automatically(self.services, (self.context, self.realm), id.as_str(), None).await {
                return Ok(Ok(None));
            }
        }
        let purpose = match need {
            FetchNeed::NewClient { .. } => RequestPurpose::NewClients,
            FetchNeed::Refresh { .. } => RequestPurpose::ClientKeys,
        };
        // The task outlives a caller who disconnects, who could otherwise avoid the backoff or prevent every refresh.
        let (services, url) = (self.services.clone(), id.clone());
        let task = tokio::spawn(async move {
            let fetched = fetch(&services, purpose, &url, now).await.map(Arc::new);
            last.set(fetched.clone(), now);
            (last, fetched)
        });
        let Ok((mut last, fetched)) = task.await else { return Ok(Err(DocumentError::Unreachable)) };
        let result = self.apply(fetched, need).await?;
        if matches!(result, Err(DocumentError::TooManyClients)) {
            let realm = self.realm.key.as_str();
            tracing::warn!(realm, "too many clients with metadata documents: delete some, or list fewer sources");
        }
        self.services.metrics.record_client_document_fetch(match &result {
            Ok(_) => "fetched",
            Err(error) if error.is_transient() => "failed",
            Err(_) => "rejected",
        });
        last.set(result.clone(), now);
        Ok(result.map(Some))
    }

    /// Updates the stored client, or checks that a new one would be valid.
    async fn apply(&self, fetched: FetchResult, need: &FetchNeed) -> Result<FetchResult, StoreError> {
        let fetched = match fetched {
            Ok(fetched) => fetched,
            Err(error) => return Ok(Err(error)),
        };
        let (store, request) = (&self.services.store, self.context.store_request());
        let applied = if matches!(need, FetchNeed::Refresh { .. }) {
            let caller = self.caller();
            store.transact(&request, |tx| document::refresh(tx, &self.realm.key, &fetched, &caller)).await?.value
        } else {
            let draft =
                store.view(&request, Freshness::Local, |view| document::build_draft(view, self.realm, &fetched));
            draft.await?.value.map(drop)
        };
        Ok(applied.map(|()| fetched))
    }
}

async fn fetch(
    services: &Services,
    purpose: RequestPurpose,
    id: &ClientId,
    now: Timestamp,
) -> Result<FetchedDocument, DocumentError> {
    let outgoing = services.outgoing.as_deref().ok_or(DocumentError::Unreachable)?;
    let response = outgoing.get(purpose, id.as_str(), MAX_DOCUMENT_BYTES).await.map_err(|error| {
        tracing::warn!(client_id = id.as_str(), %error, "cannot fetch a client metadata document");
        match error {
            FetchError::Status(status) => DocumentError::Status(status.as_u16()),
            FetchError::TooLarge(_, Some(content_type)) if is_html(&content_type) => DocumentError::HtmlPage,
            FetchError::TooLarge(..) => DocumentError::too_large(),
            _ => DocumentError::Unreachable,
        }
    })?;
    if response.headers.get(CONTENT_TYPE).is_some_and(is_html) && !is_json(&response.body) {
        let error = DocumentError::HtmlPage;
        tracing::warn!(client_id = id.as_str(), %error, "cannot fetch a client metadata document");
        return Err(error);
    }
    FetchedDocument::parse(id, &response.body, now, cache_ttl(&response.headers))
}

fn is_html(content_type: &HeaderValue) -> bool {
    let media_type = content_type.to_str().unwrap_or_default().split(';').next().unwrap_or_default().trim();
    ["text/html", "application/xhtml+xml"].iter().any(|html| media_type.eq_ignore_ascii_case(html))
}

/// Whether a body is JSON, with or without a byte order mark.
fn is_json(body: &[u8]) -> bool {
    serde_json::from_slice::<IgnoredAny>(body.strip_prefix(b"\xef\xbb\xbf").unwrap_or(body)).is_ok()
}
