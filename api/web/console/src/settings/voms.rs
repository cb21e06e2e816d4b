//! `/voms`: the state and settings of a realm's VOs, and the configuration for clients and sites.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, StoredRecord, TxDecision, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::access::Permission;
use woad_identity::protocols::voms::{self, SignerSlot, VoProblem, VoSettings, Vos};
use woad_identity::{RecordKey as _, VoName};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::time_format::format_date;

use super::changes::{collect_changes, redisplay, report_saved, with_saved_values};
use super::voms_form::{LIFETIME, apply_changes, build_inputs};

#[derive(Template)]
#[template(path = "settings_voms.html")]
struct VomsPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    /// The URL and name of each VO, and whether it is the one shown.
    tabs: Vec<(String, String, bool)>,
    /// `None` if the realm has no VO.
    vo: Option<VoView>,
    can_edit: bool,
    errors: FormErrors,
}

struct VoView {
    name: String,
    /// The tone and text of each statement about the VO's state.
    status: Vec<(&'static str, String)>,
    group_url: Option<String>,
    facts: Vec<(String, String)>,
    snippets: Vec<Snippet>,
    inputs: Vec<FormInput>,
}

/// A configuration file to copy.
struct Snippet {
    id: &'static str,
    description: String,
    path: String,
    text: String,
}

fn href(name: &VoName) -> String {
    format!("/voms?vo={name}")
}

fn requested_name(request: &AuthenticatedRequest) -> &str {
    request.form().get("vo").unwrap_or_else(|| request.query_param("vo"))
}

fn describe_problem(lang: Lang, name: &str, problem: &VoProblem) -> (&'static str, String) {
    match problem {
        VoProblem::GroupMissing | VoProblem::GroupMisnamed(_) => ("bad", lang.with("voms-no-group", "name", name)),
        VoProblem::CertificateMissing => ("bad", lang.text("voms-no-certificate")),
        VoProblem::CertificateExpired => ("bad", lang.text("voms-expired")),
        VoProblem::CertificateExpiring(_) => ("warn", lang.text("voms-expiring")),
    }
}

impl VoView {
    fn load(
        request: &AuthenticatedRequest,
        view: &View<'_>,
        vo: &StoredRecord<Vos>,
        errors: &FormErrors,
    ) -> Result<Self, AbortError> {
        let lang = request.lang();
        let read_access = request.authorize_read(view, Permission::ReadRealm)?;
        let (name, host) = (vo.key.1.as_str(), &vo.row.host);
        let problems = voms::list_problems(view, read_access, vo)?;
        let mut status: Vec<_> = problems.iter().map(|problem| describe_problem(lang, name, problem)).collect();
        if status.is_empty() {
            status.push(("good", lang.with("voms-ready", "name", name)));
        }
        let fqan_suffix = if vo.row.short_fqans { "" } else { "/Role=NULL/Capability=NULL" };
        let mut facts = vec![
            ("voms-endpoint", format!("{host}:{}", vo.row.port)),
            ("voms-fqan", format!("/{name}{fqan_suffix}")),
            ("voms-role-label", vo.row.role_label.clone()),
            ("voms-optional-label", vo.row.optional_label.clone()),
        ];
        let mut snippets = Vec::new();
        let mut add_snippet =
            |id, key, path, text| snippets.push(Snippet { id, description: lang.text(key), path, text });
        for slot in [SignerSlot::Current, SignerSlot::Next] {
            let Some(signer) = voms::get_signer(view, vo, slot)? else { continue };
            let Some(certificate) = signer.row.certificate_info()? else { continue };
            let lsc_path = format!("/etc/grid-security/vomsdir/{name}/{host}.lsc");
            if slot == SignerSlot::Current {
                facts.push(("voms-subject", certificate.subject.to_openssl()));
                facts.push(("voms-expiry", format_date(lang, certificate.not_after_ms).text));
                add_snippet(
                    "vomses",
                    "voms-for-clients",
                    format!("/etc/vomses/{name}"),
                    certificate.to_vomses_line(vo),
                );
                add_snippet("lsc", "voms-for-sites", lsc_path, certificate.to_lsc());
            } else if signer.row.replaced_ms == 0 {
                add_snippet("next-lsc", "voms-next-signer", lsc_path, certificate.to_lsc());
            }
        }
        let inputs = build_inputs(lang, &vo.row).into_iter().map(|input| redisplay(input, request.form(), errors));
        Ok(Self {
            name: name.to_owned(),
            status,
            group_url: read_access.group_by_full_name(name)?.map(|group| format!("/groups/{}", group.id())),
            facts: facts.into_iter().map(|(key, value)| (lang.text(key), value)).collect(),
            snippets,
            inputs: inputs.collect(),
        })
    }
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let wanted = requested_name(request);
    let page_data = request.read(|view| {
        request.authorize_read(view, Permission::ReadRealm)?;
        let mut vos = voms::list(view)?;
        vos.retain(|vo| vo.key.0 == *request.realm());
        let shown = vos.iter().find(|vo| wanted.is_empty() || vo.key.1.as_str().eq_ignore_ascii_case(wanted));
        let to_tab = |vo: &StoredRecord<Vos>| {
            (href(&vo.key.1), vo.key.1.to_string(), shown.is_some_and(|shown| shown.key == vo.key))
        };
        Ok((
            request.layout(view, MenuSection::Voms)?,
            vos.iter().map(to_tab).collect(),
            shown.map(|vo| VoView::load(request, view, vo, &errors)).transpose()?,
            request.has_permission(view, Permission::Administer)?,
        ))
    });
    let (layout, tabs, vo, can_edit) = page_data.await?;
    if vo.is_none() && !wanted.is_empty() {
        return Err(request.page.fail(PageErrorKind::NotFound));
    }
    let failed = !errors.is_empty();
    let template = VomsPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout: PageLayout { failed, ..layout },
        tabs,
        vo,
        can_edit,
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /voms`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    render(&AuthenticatedRequest::for_page(services, call).await?, FormErrors::empty()).await
}

/// `POST /voms`.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    let lang = request.lang();
    let not_found = || request.page.fail(PageErrorKind::NotFound);
    let find = |view: &View<'_>| voms::find_ignoring_case(view, request.realm(), requested_name(&request));
    let name = request.page.view(Freshness::Linearizable, find).await?.ok_or_else(not_found)?.key.1;
    let result = request.transact(|tx| {
        request.authorize_read(tx, Permission::Administer)?;
        let Some(vo) = voms::get(tx, request.realm(), &name)? else { return Ok(TxDecision::NoWrite(None)) };
        let changes = match collect_changes(lang, request.form(), build_inputs(lang, &vo.row)) {
            Ok(changes) => changes,
            Err(errors) => return Ok(TxDecision::NoWrite(Some(Err(errors)))),
        };
        let edit = |settings: &mut VoSettings| apply_changes(settings, &changes);
        let decision = voms::update(tx, request.realm(), &name, edit, None, &request.caller)?;
        // The lifetime is the only field that can be invalid.
        let to_errors = |_| FormErrors::single(LIFETIME, lang.text("voms-invalid-lifetime"));
        let to_changes = |saved: StoredRecord<Vos>| with_saved_values(changes, &build_inputs(lang, &saved.row));
        Ok(decision.map(|result| Some(result.map(to_changes).map_err(to_errors))))
    });
    match result.await?.ok_or_else(not_found)? {
        Ok(changes) if changes.is_empty() => Ok(page::see_other(&href(&name))),
        Ok(changes) => {
            let outcome = report_saved(lang, name.to_string(), href(&name), &changes);
            request.redirect_with_outcome(&href(&name), outcome).await
        }
        Err(errors) => render(&request, errors).await,
    }
}
