//! The port on which browsers are asked for a certificate, and the host that the user came from.

use axum::response::Response;
use url::form_urlencoded::Serializer;
use woad_http::host;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::realms::realm::HostName;

use crate::error::PageError;
use crate::page;
use crate::page_request::PageRequest;

/// The parameter with the host and port that the user came from.
const FROM: &str = "from";

/// The origin of a request on the port where browsers are asked for a certificate.
pub(super) struct ReturnHost {
    /// The host that the user came from, if that is another port or host name of the realm.
    pub(super) from: Option<HostName>,
}

impl ReturnHost {
    /// Returns the URL of one of our pages on the host that the user came from.
    pub(super) fn url_for(&self, path: &str) -> String {
        self.from.as_ref().map_or_else(|| path.to_owned(), |from| format!("https://{}{path}", from.as_str()))
    }
}

/// Returns the host at which this user can present a certificate, if that is possible at all.
pub(crate) fn certificate_host(page_request: &PageRequest) -> Option<HostName> {
    let current_host = host::from_parts(&page_request.call.parts).ok()?;
    page_request.services.certificates.as_ref()?.login_host(&page_request.call.realm.row, &current_host)
}

/// Returns the request's origin, or a redirect to the port where browsers are asked for a certificate if the page was
/// opened on another port.
pub(super) fn require_certificate_port(page_request: &PageRequest) -> Result<Result<ReturnHost, Response>, PageError> {
    let not_found = || page_request.fail(PageErrorKind::NotFound);
    let current_host = host::from_parts(&page_request.call.parts).map_err(|_| not_found())?;
    let target_host = certificate_host(page_request).ok_or_else(not_found)?;
    if current_host == target_host {
        return Ok(Ok(ReturnHost { from: parse_return_host(&page_request.call, &current_host) }));
    }
    let mut query = Serializer::new(String::new());
    query.append_pair(FROM, current_host.as_str());
    if let Some(text) = page_request.call.query.get("continue") {
        query.append_pair("continue", text);
    }
    let path = page_request.call.parts.uri.path();
    Ok(Err(page::see_other(&format!("https://{}{path}?{}", target_host.as_str(), query.finish()))))
}

/// Parses the `from` parameter. Only the realm's own hosts are accepted, so that no link can redirect users from here
/// to another site.
fn parse_return_host(call: &PageCall, current_host: &HostName) -> Option<HostName> {
    let text = call.form.get(FROM).or_else(|| call.query.get(FROM))?;
    let from = HostName::parse(text).ok().filter(|from| from != current_host)?;
    call.realm.row.hosts.iter().any(|host| host == from.as_str()).then_some(from)
}
