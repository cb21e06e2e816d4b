//! The page of one federation entity: what its metadata lacks, and its keys.

use axum::response::Response;
use raft_store_core::{DAY_MS, Read as _};
use woad_http::page::PageErrorKind;
use woad_identity::access::Permission;
use woad_identity::protocols::federation_key::{self, FederationEntity, FederationKeyView, KeyState};
use woad_identity_sources::metadata_check::{self, EntityCheck, MetadataGap};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::menu::MenuSection;
use woad_ui::time_format;

use super::{PATH, entity_label};
use crate::identity_sources;
use crate::panel::{ActionButton, Panel, PanelPart, TableCell, build_table};

/// Returns the page on which a gap is filled, or `None` if only an operator can fill it.
fn find_settings_page(entity: &FederationEntity, gap: &MetadataGap) -> Option<String> {
    let section = match (entity, gap.setting) {
        (FederationEntity::SamlSp(id), _) if gap.is_source_setting => {
            return Some(identity_sources::href(id.as_str()) + "/change");
        }
        (_, "issuer" | "federation_authorities") => return None,
        (_, "logo") => "name",
        (_, "support_url" | "privacy_url") => "help",
        _ => "federation",
    };
    Some(format!("/settings/{section}"))
}

fn build_metadata_parts(
    lang: Lang,
    entity: &FederationEntity,
    check: &EntityCheck,
    can_manage: bool,
) -> Vec<PanelPart> {
    let urls = [
        ("entity-id", "federation-entity-id", &check.entity_id),
        ("metadata-url", "federation-metadata-url", &check.metadata_url),
    ];
    let mut parts = vec![
        PanelPart::Heading(lang.text("federation-metadata")),
        PanelPart::Values(urls.map(|(id, key, url)| (id.to_owned(), lang.text(key), url.clone())).into()),
    ];
    let build_row = |gap: &MetadataGap| {
        let (tone, need) = if gap.required { ("warn", "federation-required") } else { ("", "federation-recommended") };
        vec![
            TableCell { href: find_settings_page(entity, gap).filter(|_| can_manage), ..gap.missing.into() },
            gap.profile.into(),
            TableCell { tone: Some(tone), ..lang.text(need).into() },
        ]
    };
    if check.gaps.is_empty() {
        parts.push(PanelPart::Text(lang.text("federation-nothing-missing")));
    } else {
        parts.extend(build_table(
            lang,
            &["federation-missing", "federation-profile", "source-status"],
            check.gaps.iter().map(build_row),
        ));
    }
    parts
}

fn build_key_row(lang: Lang, key: &FederationKeyView, now_ms: u64) -> Vec<TableCell> {
    let (tone, state) = match key.state {
        KeyState::Active => ("good", "federation-key-active"),
        KeyState::Next => ("info", "federation-key-next"),
        KeyState::Previous => ("", "federation-key-previous"),
    };
    let expires_soon = key.expires_ms.is_some_and(|expires_ms| expires_ms <= now_ms + 30 * DAY_MS);
    let expiry = key.expires_ms.map_or_default(|expires_ms| time_format::format_date(lang, expires_ms).text);
    vec![
        key.id.as_str().into(),
        TableCell { tone: Some(tone), ..lang.text(state).into() },
        TableCell { tone: expires_soon.then_some("warn"), ..expiry.into() },
    ]
}

/// Builds the card that explains the next step of a rollover, with the buttons for it.
fn build_rollover_parts(lang: Lang, name: &str, keys: &[FederationKeyView], can_manage: bool) -> Vec<PanelPart> {
    let standby = keys.get(1);
    let (text, steps): (_, &[_]) = match standby.map(|key| key.state) {
        None => ("federation-step-add", &[("add", "federation-add")]),
        Some(KeyState::Next) => {
            ("federation-step-promote", &[("promote", "federation-promote"), ("retire", "federation-discard")])
        }
        Some(_) => ("federation-step-retire", &[("retire", "federation-retire"), ("promote", "federation-revert")]),
    };
    let mut parts = vec![PanelPart::Heading(lang.text("federation-rollover")), PanelPart::Text(lang.text(text))];
    parts.extend(standby.filter(|key| key.changed_ms != 0).map(|key| {
        PanelPart::Facts(vec![(
            lang.text("federation-last-step"),
            time_format::format_date_time(lang, key.changed_ms).text,
        )])
    }));
    let to_button = |(action, label): &(&str, &str)| ActionButton::new(lang.text(label), action, name);
    parts.extend(can_manage.then(|| PanelPart::Buttons(steps.iter().map(to_button).collect())));
    parts
}

fn list_public_values(keys: &[FederationKeyView]) -> Vec<(String, String, String)> {
    let describe = |(position, key): (usize, &FederationKeyView)| {
        let (label, value) = match (&key.sha256_fingerprint, &key.jwk) {
            (Some(fingerprint), _) => ("SHA-256", fingerprint.clone()),
            (None, jwk) => ("JWK", jwk.as_ref()?.to_string()),
        };
        Some((format!("key-{position}"), format!("{label} ({})", key.id), value))
    };
    keys.iter().enumerate().filter_map(describe).collect()
}

pub(super) async fn render(request: &AuthenticatedRequest, name: &str) -> Result<Response, PageError> {
    let not_found = || request.page.fail(PageErrorKind::NotFound);
    let entity = FederationEntity::parse(name).ok_or_else(not_found)?;
    let name = entity.to_string();
    let read = request.read(|view| {
        let checks = metadata_check::check_all(view, &request.page.call.realm, &request.caller)?;
        let keys = federation_key::list_keys(view, request.realm(), &entity, &request.caller)?;
        Ok((
            checks.into_iter().find(|check| check.entity == name),
            keys,
            request.has_permission(view, Permission::Administer)?,
            view.now().0,
        ))
    });
    let (check, keys, can_manage, now_ms) = read.await?;
    let lang = request.lang();
    let mut parts = build_metadata_parts(lang, &entity, &check.ok_or_else(not_found)?, can_manage);
    parts.push(PanelPart::Heading(lang.text("federation-keys")));
    if keys.is_empty() {
        parts.push(PanelPart::Text(lang.text("federation-no-key")));
    } else {
        let rows = keys.iter().map(|key| build_key_row(lang, key, now_ms));
        parts.extend(build_table(lang, &["federation-key", "source-status", "column-ends"], rows));
        parts.push(PanelPart::Values(list_public_values(&keys)));
    }
    let panel = Panel {
        title: entity_label(lang, &entity),
        back_link: Some((PATH.to_owned(), lang.text("federation-title"))),
        action: PATH.to_owned(),
        parts,
        side_parts: build_rollover_parts(lang, &name, &keys, can_manage),
        ..Panel::default()
    };
    panel.render(request, MenuSection::IdentitySources).await
}
