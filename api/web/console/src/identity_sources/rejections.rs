//! The table of rejected SAML messages.

use woad_identity::SourceId;
use woad_identity::users::identity_source::SamlRejection;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use super::idp_urls::idp_search_href;
use crate::panel::{PanelPart, TableCell, build_table};

/// Builds the table of rejections, in which each identity provider links to its page.
pub(crate) fn build_rejection_table(lang: Lang, rejections: &[SamlRejection]) -> Vec<PanelPart> {
    let build_row = |rejection: &SamlRejection| {
        let has_page = SourceId::parse(&rejection.source).is_ok() && !rejection.idp.is_empty();
        let name =
            if rejection.idp.is_empty() { lang.text("federation-unknown-sender") } else { rejection.idp.clone() };
        vec![
            TableCell { href: has_page.then(|| idp_search_href(&rejection.source, &rejection.idp)), ..name.into() },
            rejection.reason.as_str().into(),
            lang.format_number(usize::try_from(rejection.count).unwrap_or(usize::MAX)).into(),
            time_format::format_date_time(lang, rejection.last_ms).text.into(),
        ]
    };
    let headers = ["federation-idp", "federation-reason", "federation-count", "federation-last"];
    let mut parts = vec![PanelPart::Heading(lang.text("federation-rejections"))];
    parts.extend(build_table(lang, &headers, rejections.iter().map(build_row)));
    parts
}
