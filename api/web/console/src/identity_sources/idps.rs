//! `GET /identity-managers/{id}/idps`: searches the identity providers of a SAML source. With the `name` parameter,
//! shows one of them.

use axum::response::Response;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::SourceId;
use woad_identity::access::Permission;
use woad_identity_sources::SourceView;
use woad_identity_sources::saml_sp::{self, IdpView, RULE_SETTINGS};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::menu::MenuSection;
use woad_ui::{time_format, urls};

use super::idp_urls::{idp_href, list_href};
use super::rejections::build_rejection_table;
use super::{href, load_source};
use crate::panel::{ActionButton, Panel, PanelForm, PanelPart, TableCell, build_table, optional_input};
use crate::path::IdPath;

const PAGE_SIZE: usize = 40;
pub(super) const RULES_FIELD: &str = "lines-rules";

fn build_status(lang: Lang, idp: &IdpView) -> TableCell {
    let (tone, key) = match (idp.blocked, idp.rules.is_empty()) {
        (true, _) => ("bad", "idps-blocked"),
        (false, false) => ("info", "idps-has-rules"),
        (false, true) => ("good", "idps-allowed"),
    };
    TableCell { tone: Some(tone), ..lang.text(key).into() }
}

async fn render_list(
    request: &AuthenticatedRequest,
    id: &SourceId,
    source: &SourceView,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let (search, after) = (request.query_param("search"), request.query_param("after"));
    let page = request
        .read(|view| saml_sp::list_idp_views(view, (request.realm(), id), search, after, PAGE_SIZE, &request.caller));
    let page = page.await?.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let path = list_href(&source.id);
    let build_row = |idp: &IdpView| {
        vec![
            TableCell::link(&idp.name, idp_href(&source.id, &idp.entity_id)),
            idp.entity_id.as_str().into(),
            build_status(lang, idp),
        ]
    };
    let mut parts =
        build_table(lang, &["column-name", "federation-entity-id", "source-status"], page.idps.iter().map(build_row));
    parts.extend(page.next.map(|next| {
        PanelPart::Links(vec![(urls::build(&path, &[("search", search), ("after", &next)]), lang.text("paging-next"))])
    }));
    let input = optional_input(lang, "search", ["idps-search-label", ""], search);
    let panel = Panel {
        title: lang.text("idps-title"),
        back_link: Some((href(&source.id), source.name.clone())),
        action: path,
        parts,
        side_parts: vec![PanelPart::Form(PanelForm::post(request, "search", vec![input], "idps-search"))],
        ..Panel::default()
    };
    panel.render(request, MenuSection::IdentitySources).await
}

fn list_facts(lang: Lang, idp: &IdpView) -> Vec<(String, String)> {
    let contacts = idp.contacts.iter().map(|contact| format!("{} ({})", contact.email, contact.kind));
    let facts = [
        ("federation-entity-id", idp.entity_id.clone()),
        ("source-status", build_status(lang, idp).text),
        ("idps-contacts", contacts.collect::<Vec<_>>().join(", ")),
        ("idps-help-page", idp.error_url.clone()),
        ("idps-registrar", idp.registrar.clone()),
        ("idps-scopes", idp.scopes.join(", ")),
        ("idps-categories", idp.categories.join(", ")),
        ("idps-certificate", idp.certificate_expires_ms.map_or_default(|ms| time_format::format_date(lang, ms).text)),
    ];
    facts.into_iter().filter(|(_, value)| !value.is_empty()).map(|(key, value)| (lang.text(key), value)).collect()
}

pub(super) async fn render_idp(
    request: &AuthenticatedRequest,
    id: &SourceId,
    entity_id: &str,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let read = request.read(|view| {
        let idp = saml_sp::find_idp_view(view, (request.realm(), id), entity_id, &request.caller)?;
        Ok((idp, request.has_permission(view, Permission::Administer)?))
    });
    let (Some(idp), can_manage) = read.await? else { return Err(request.page.fail(PageErrorKind::NotFound)) };
    let rules: Vec<String> = idp.rules.iter().map(|(name, value)| format!("{name}={value}")).collect();
    let mut parts =
        vec![PanelPart::Heading(lang.text("federation-metadata")), PanelPart::Facts(list_facts(lang, &idp))];
    parts.extend(build_rejection_table(lang, &idp.rejections));
    let mut side_parts = Vec::new();
    if can_manage {
        let hint = lang.with("idps-rules-hint", "settings", RULE_SETTINGS.map(|setting| setting.name).join(", "));
        let input = FormInput { hint, ..optional_input(lang, RULES_FIELD, ["idps-rules-label", ""], rules.join("\n")) };
        side_parts.push(PanelPart::Heading(lang.text("idps-rules")));
        side_parts.push(PanelPart::Form(
            PanelForm::post(request, "rules", vec![input], "panel-save").with_hidden("name", entity_id),
        ));
        let button = |label, action| ActionButton::new(lang.text(label), action, entity_id);
        side_parts.extend(if idp.blocked {
            let buttons = vec![button("idps-unblock", "unblock"), button("idps-revoke", "block")];
            vec![PanelPart::Heading(lang.text("idps-blocked")), PanelPart::Buttons(buttons)]
        } else {
            vec![PanelPart::DangerZone(lang.text("idps-block-text"), button("idps-block", "block"))]
        });
    } else if !rules.is_empty() {
        side_parts.push(PanelPart::Heading(lang.text("idps-rules")));
        side_parts.extend(rules.into_iter().map(PanelPart::Text));
    }
    let path = list_href(id.as_str());
    let back_link = Some((path.clone(), lang.text("idps-title")));
    Panel { title: idp.name, back_link, action: path, parts, side_parts, errors, ..Panel::default() }
        .render(request, MenuSection::IdentitySources)
        .await
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let (id, source) = load_source(&request, &path).await?;
    match request.query_param("name") {
        "" => render_list(&request, &id, &source).await,
        entity_id => render_idp(&request, &id, entity_id, FormErrors::empty()).await,
    }
}
