//! `/access/organisations`: lists the organisations. With the `name` parameter, shows the organisation of that group.

use axum::response::Response;
use woad_authorization::organisation::{self, OrganisationView, SetOrganisationRequest};
use woad_http::page::PageCall;
use woad_http::page::PageErrorKind;
use woad_http::{Route, Services};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::menu::MenuSection;
use woad_ui::picker::PickerKind;
use woad_ui::urls;

use crate::panel::{
    self, ActionButton, Panel, PanelForm, PanelPart, TableCell, build_table, cell_text, field_value, optional_input,
    optional_value, required_input,
};

const PATH: &str = "/access/organisations";
/// The maximum number of users listed on the deletion confirmation page.
const MAX_LISTED_USERS: usize = 50;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![Route::get(PATH, show), Route::post(PATH, submit)]
}

fn href(id: &str) -> String {
    urls::build(PATH, &[("name", id)])
}

/// Loads the choices for an organisation's identity source, starting with none.
async fn load_source_choices(request: &AuthenticatedRequest) -> Result<Vec<InputChoice>, PageError> {
    let sources =
        request.read(|view| woad_identity_sources::list_source_views(view, &request.page.call.realm, &request.caller));
    let sources = sources.await?.into_iter().map(|source| InputChoice::new(source.id, source.name));
    Ok([InputChoice::new("", request.lang().text("tree-none-chosen"))].into_iter().chain(sources).collect())
}

fn build_inputs(lang: Lang, organisation: Option<&OrganisationView>, sources: Vec<InputChoice>) -> Vec<FormInput> {
    let stored_value = |get: fn(&OrganisationView) -> String| organisation.map_or_default(get);
    vec![
        required_input(
            lang,
            "called",
            ["column-name", "organisations-name-hint"],
            stored_value(|organisation| organisation.name.clone()),
        ),
        optional_input(
            lang,
            "lines-domains",
            ["organisations-domains", "organisations-domains-hint"],
            stored_value(|organisation| organisation.domains.join("\n")),
        ),
        FormInput {
            kind: InputKind::Select(sources),
            ..optional_input(
                lang,
                "manager",
                ["organisations-manager", "organisations-manager-hint"],
                stored_value(|organisation| organisation.identity_source.clone().unwrap_or_default()),
            )
        },
    ]
}

async fn render(request: &AuthenticatedRequest, id: &str, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, id, errors.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, id: &str, errors: FormErrors) -> Result<Response, PageError> {
    let organisations = panel::query(request, |view| organisation::list(view, request.realm(), &request.caller))
        .await?
        .unwrap_or_default();
    let lang = request.lang();
    let can_manage = request.read(|view| request.has_permission(view, Permission::Administer)).await?;
    let sources = if can_manage { load_source_choices(request).await? } else { Vec::new() };
    let title = lang.text("organisations-title");
    let mut side_parts = Vec::new();
    let panel = if id.is_empty() {
        let build_row = |organisation: &OrganisationView| {
            vec![
                TableCell::link(&organisation.group, href(&organisation.id)),
                organisation.name.as_str().into(),
                organisation.domains.join(", ").into(),
            ]
        };
        let (rows, page_links) = panel::paginate(request, &[], &organisations);
        let mut parts =
            build_table(lang, &["word-group", "column-name", "organisations-domains"], rows.iter().map(build_row));
        parts.extend((!page_links.is_empty()).then_some(PanelPart::Links(page_links)));
        if can_manage {
            let form_inputs = [required_input(lang, "name", ["tree-group", ""], "").into_picker(PickerKind::Group)]
                .into_iter()
                .chain(build_inputs(lang, None, sources))
                .collect();
            side_parts.extend([
                PanelPart::Heading(lang.text("organisations-new")),
                PanelPart::Form(PanelForm::post(request, "new", form_inputs, "panel-save")),
            ]);
        }
        Panel {
            title,
            back_link: Some(("/identity-managers".to_owned(), lang.text("menu-identity-sources"))),
            notes: vec![lang.text("organisations-intro")],
            parts,
            ..Panel::default()
        }
    } else {
        let organisation = organisations
            .iter()
            .find(|organisation| organisation.id == id)
            .ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
        let row =
            vec![TableCell::link(&organisation.group, format!("/groups/{id}")), organisation.domains.join(", ").into()];
        let mut parts = vec![PanelPart::Heading(lang.text("word-group"))];
        parts.extend(build_table(lang, &["column-name", "organisations-domains"], [row].into_iter()));
        if can_manage {
            parts.push(PanelPart::Heading(lang.text("menu-settings")));
            parts.push(PanelPart::Form(
                PanelForm::post(request, "set", build_inputs(lang, Some(organisation), sources), "panel-save")
                    .with_hidden("name", id),
            ));
            let delete = ActionButton::new(lang.text("panel-delete") + "…", "delete", id);
            side_parts.push(PanelPart::DangerZone(lang.text("organisations-delete-text"), delete));
        }
        Panel { title: organisation.name.clone(), back_link: Some((PATH.to_owned(), title)), parts, ..Panel::default() }
    };
    Panel { action: PATH.to_owned(), errors, side_parts, ..panel }.render(request, MenuSection::IdentitySources).await
}

async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, request.query_param("name"), FormErrors::empty()).await
}

/// Lists the users who would be left unable to sign in, and deletes the organisation once the caller has confirmed that
/// number.
async fn delete(request: &AuthenticatedRequest, id: &str) -> Result<Response, PageError> {
    let lang = request.lang();
    let stranded = match panel::run_report(request, "stranded", &[("group", id)].into_iter().collect()).await? {
        Ok(stranded) => stranded,
        Err(error) => return request.redirect_with_outcome(PATH, panel::to_outcome(lang, Err(error))).await,
    };
    let count = stranded.rows.len();
    if request.has_confirmed(&count.to_string()) {
        let keep_source = false;
        let result =
            panel::transact(request, |tx| organisation::delete(tx, request.realm(), id, keep_source, &request.caller))
                .await?;
        return request.redirect_with_outcome(PATH, panel::to_outcome(lang, result)).await;
    }
    let mut names: Vec<String> =
        stranded.rows.iter().take(MAX_LISTED_USERS).map(|row| cell_text(&stranded, row, "user_name")).collect();
    names.extend((count > MAX_LISTED_USERS).then(|| "…".to_owned()));
    let key = if stranded.complete { "organisations-stranded" } else { "report-partial" };
    let paragraphs =
        [lang.text("organisations-delete-text"), lang.with(key, "total", lang.format_number(count)), names.join(", ")];
    let paragraphs: Vec<String> = paragraphs.into_iter().filter(|paragraphs| !paragraphs.is_empty()).collect();
    panel::confirm(
        request,
        MenuSection::IdentitySources,
        PATH,
        href(id),
        [lang.text("organisations-delete-title"), lang.text("panel-delete")],
        &paragraphs,
        &count.to_string(),
    )
    .await
}

/// Creates or updates the organisation of a group. The inner error rejects the form.
async fn save(request: &AuthenticatedRequest, group: &str, is_new: bool) -> Result<Result<(), FormErrors>, PageError> {
    let lang = request.lang();
    let domains = field_value(request, "lines-domains").split([',', ';']).flat_map(str::split_whitespace);
    let fields = SetOrganisationRequest {
        name: field_value(request, "called").to_owned(),
        domains: domains.map(str::to_owned).collect(),
        identity_source: optional_value(request, "manager"),
        logo: None,
    };
    let operation = if is_new { organisation::create } else { organisation::set };
    let result = panel::transact(request, |tx| operation(tx, request.realm(), group, &fields, &request.caller)).await?;
    Ok(result.map_err(|error| {
        let field = match (error.code, error.field) {
            ("organisation-exists", _) => return FormErrors::single("name", lang.text("organisations-exists")),
            ("no-such-group", _) if is_new => "name",
            ("no-such-identity-manager", _) => "manager",
            (_, Some("name")) => "called",
            _ => "lines-domains",
        };
        FormErrors::single(field, panel::error_message(lang, &error))
    }))
}

async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let group = field_value(&request, "name");
    let page_id = if field_value(&request, ACTION_FIELD) == "new" { "" } else { group };
    match panel::submitted_action(&request) {
        "new" | "set" => match save(&request, group, page_id.is_empty()).await? {
            Ok(()) => request.redirect_with_outcome(PATH, FlashMessage::success(lang.text("panel-saved"))).await,
            Err(errors) => render(&request, page_id, errors).await,
        },
        "delete" => delete(&request, group).await,
        _ => render(&request, page_id, FormErrors::empty()).await,
    }
}

#[cfg(test)]
mod tests {
    use woad_identity::users::group::{self, NewGroup};
    use woad_identity::{Caller, GroupId};

    use super::PATH;
    use crate::testing::{ConsoleFixture, PageExt, vo};

    #[tokio::test]
    async fn every_organisation_is_listed_and_a_new_one_replaces_none() {
        let fixture = ConsoleFixture::new();
        let browser = fixture.browser("ada");
        let csrf = browser.get(PATH).await.field_value("csrf");
        let create = async |name: &str, domains: &str| {
            let fields =
                [("csrf", &*csrf), ("act", "new"), ("name", name), ("called", name), ("lines-domains", domains)];
            browser.post(PATH, &fields).await
        };
        for number in 10..=50 {
            let new = NewGroup { id: GroupId([number; 16]), name: format!("partner{number}"), ..NewGroup::default() };
            fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
            assert_eq!(create(&new.name, &format!("@a{number}.example, @B{number}.example")).await.status, 303);
        }
        let rejected = create("partner50", "").await;
        assert!(rejected.status == 400 && rejected.contains_text("already an organisation"), "{}", rejected.text);
        let next = format!("{PATH}?from=40");
        assert!(rejected.contains_text(&next));
        assert!(browser.get(&next).await.contains_text("a50.example, b50.example"));
        assert!(browser.get(&format!("{PATH}?from=900")).await.contains_text("a50.example, b50.example"));
    }
}
