//! The list of the realm's federation entities, and of recent rejections.

use axum::response::Response;
use woad_identity::clients::client::saml_maintenance;
use woad_identity::protocols::federation_key::FederationEntity;
use woad_identity::users::identity_source;
use woad_identity_sources::metadata_check::{self, EntityCheck};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::menu::MenuSection;

use super::{PATH, entity_label, href};
use crate::panel::{self, Panel, PanelPart, TableCell, build_table};
use crate::{clients, identity_sources};

/// The maximum number of applications with problems that are listed.
const MAX_PROBLEMS: usize = 20;

fn build_entity_row(lang: Lang, check: &EntityCheck) -> Option<Vec<TableCell>> {
    let entity = FederationEntity::parse(&check.entity)?;
    let (tone, status) = match check.gaps.iter().filter(|gap| gap.required).count() {
        0 => ("good", lang.text("federation-complete")),
        count => ("warn", lang.with("federation-gaps", "count", count)),
    };
    Some(vec![
        TableCell::link(entity_label(lang, &entity), href(&entity)),
        check.entity_id.as_str().into(),
        TableCell { tone: Some(tone), ..status.into() },
    ])
}

pub(super) async fn render(request: &AuthenticatedRequest) -> Result<Response, PageError> {
    let read = request.read(|view| {
        Ok((
            metadata_check::check_all(view, &request.page.call.realm, &request.caller)?,
            saml_maintenance::list_problems(view, request.realm(), MAX_PROBLEMS, &request.caller)?,
            identity_source::list_saml_rejections(view, request.realm(), &request.caller)?,
        ))
    });
    let (checks, problems, rejections) = read.await?;
    let lang = request.lang();
    let rows: Vec<_> = checks.iter().filter_map(|check| build_entity_row(lang, check)).collect();
    let mut parts = vec![PanelPart::Heading(lang.text("federation-entities"))];
    parts.extend(build_table(lang, &["column-role", "federation-entity-id", "federation-metadata"], rows.into_iter()));
    if !problems.is_empty() {
        let rows = problems.iter().map(|stored| {
            let id = &stored.key.1;
            vec![
                TableCell::link(id.as_str(), clients::href(id, "/settings")),
                clients::describe_saml_problem(lang, &stored.row).into(),
            ]
        });
        parts.push(PanelPart::Heading(lang.text("federation-problems")));
        parts.extend(build_table(lang, &["column-client-id", "federation-reason"], rows));
    }
    let (page, page_links) = panel::paginate(request, &[], &rejections);
    parts.extend(identity_sources::build_rejection_table(lang, page));
    parts.extend((!page_links.is_empty()).then_some(PanelPart::Links(page_links)));
    let panel = Panel {
        title: lang.text("federation-title"),
        back_link: Some(("/identity-managers".to_owned(), lang.text("menu-identity-sources"))),
        notes: vec![lang.text("federation-intro")],
        action: PATH.to_owned(),
        parts,
        ..Panel::default()
    };
    panel.render(request, MenuSection::IdentitySources).await
}
