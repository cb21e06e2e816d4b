//! The URLs of the pages about the identity providers of a SAML source.

use woad_ui::urls;

use super::href;

pub(super) fn list_href(source: &str) -> String {
    format!("{}/idps", href(source))
}

/// Returns the URL of the search for an identity provider, which may be unknown to the source.
pub(super) fn idp_search_href(source: &str, text: &str) -> String {
    urls::build(&list_href(source), &[("search", text)])
}

pub(super) fn idp_href(source: &str, entity_id: &str) -> String {
    urls::build(&list_href(source), &[("name", entity_id)])
}
