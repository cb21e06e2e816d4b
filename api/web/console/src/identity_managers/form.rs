//! `/identity-managers/new` and `/identity-managers/{id}/change`: tests an identity source's settings and then saves
//! them.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Revision;
use woad_connectors::trial::{self, Failure};
use woad_connectors::with_key;
use woad_http::page::{PageCall, PageFault, UploadCall};
use woad_http::{Form, Services};
use woad_identity::access::Right;
use woad_identity::text::trimmed;
use woad_identity::{ManagerId, discovery};
use woad_identity_sources::setting::{self, Kind, PRESETS, Preset, SETTINGS, Setting};
use woad_identity_sources::{Change, NotChanged, Status};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;

use super::fields::{self, Stored};
use super::{LIST, asker, href, kind, named};

const ID: &str = "id";
const PRESET: &str = "preset";
const REVISION: &str = "revision";
const UNTESTED: &str = "untested";

#[derive(Template)]
#[template(path = "identity_manager_kinds.html")]
struct KindsTemplate {
    shell: Shell,
    /// The presets, grouped by heading.
    kinds: Vec<(String, Vec<&'static Preset>)>,
}

#[derive(Template)]
#[template(path = "identity_manager_form.html")]
struct FormTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    sheet: Sheet,
    inputs: Vec<Input>,
    folds: Vec<(String, Vec<Input>)>,
    untested: Input,
    said: Said,
}

/// The content of the form for a new or existing identity source.
struct Sheet {
    title: String,
    action: String,
    back: String,
    hidden: (&'static str, String),
    /// The redirect URI to register with the provider.
    redirect_uri: Option<String>,
    stored: Stored,
    /// The settings that are shown expanded. They are required unless optional by nature.
    asks: Vec<&'static Setting>,
    is_new: bool,
}

#[derive(Default)]
struct Said {
    /// The reason nothing was saved, and the technical detail.
    refusal: Option<(String, String)>,
    faults: Faults,
}

impl Sheet {
    fn of_preset(visitor: &Visitor, name: &str) -> Option<Self> {
        let preset = PRESETS.iter().find(|preset| preset.id == name)?;
        let mut values: std::collections::BTreeMap<_, _> =
            preset.values.iter().map(|(setting, value)| (setting.name, (*value).to_owned())).collect();
        values.extend(preset.name().map(|name| (setting::NAME.name, name.to_owned())));
        let issuer = &visitor.visit.call.realm.row.issuer;
        Some(Self {
            title: visitor.lang().with("idm-connect-one", "name", preset.title),
            action: format!("{LIST}/new"),
            back: LIST.to_owned(),
            hidden: (PRESET, preset.id.to_owned()),
            redirect_uri: preset.kind.is_oauth().then(|| discovery::endpoint(issuer, "/login/with/ID/back")),
            stored: Stored { kind: preset.kind, values, secrets: Vec::new() },
            asks: [setting::NAME].iter().chain(preset.asks).copied().collect(),
            is_new: true,
        })
    }

    fn of_manager(visitor: &Visitor, manager: Status) -> Self {
        let kind = Kind::ALL.into_iter().find(|kind| kind.name() == manager.kind).unwrap_or(Kind::Scim);
        let usual = PRESETS.iter().rfind(|preset| preset.kind == kind).map_or(&[][..], |preset| preset.asks);
        // A rejected form keeps the revision on which it was based.
        let revision = visitor.form().get(REVISION).map_or_else(|| manager.revision.to_string(), str::to_owned);
        Self {
            title: visitor.lang().with("idm-change-one", "name", manager.name.as_str()),
            action: format!("{}/change", href(&manager.id)),
            back: href(&manager.id),
            hidden: (REVISION, revision),
            redirect_uri: None,
            stored: Stored { kind, values: manager.settings, secrets: manager.secrets },
            asks: [setting::NAME, setting::ENABLED].iter().chain(usual).copied().collect(),
            is_new: false,
        }
    }

    async fn draw(self, visitor: &Visitor, said: Said) -> Result<Response, PageError> {
        let shell = visitor.read(|view| {
            visitor.see(view, Right::Administer).and_then(|_| visitor.shell(view, Place::IdentityManagers))
        });
        let (shell, lang, none) = (shell.await?, visitor.lang(), Form::default());
        let form = if visitor.form().has("by") { visitor.form() } else { &none };
        let id = Input {
            hint: lang.text("idm-id-hint"),
            max: 32,
            typed: Typed::Line("url"),
            ..Input::line(ID, lang.text("idm-id"), "off")
        };
        let optional = [
            setting::NAME,
            setting::BIND_DN,
            setting::BIND_PASSWORD,
            setting::CERTIFICATE,
            setting::SECRET_ENDS,
            setting::ENDPOINT_USER,
            setting::ENDPOINT_PASSWORD,
        ];
        let asked = |setting: &&Setting| {
            let is_alternative = self.asks.contains(&setting::METADATA);
            let required = !optional.contains(setting)
                && !is_alternative
                && (self.is_new || setting.value != setting::Type::Secret);
            Input { required, ..self.stored.input(lang, setting, form) }
        };
        let inputs = self.is_new.then(|| id.typed_in(form)).into_iter().chain(self.asks.iter().map(asked)).collect();
        let fold = |key: &str| {
            let folded =
                self.stored.settings().filter(|setting| fields::fold(setting) == key && !self.asks.contains(setting));
            (lang.text(key), folded.map(|setting| self.stored.input(lang, setting, form)).collect::<Vec<_>>())
        };
        let failed = said.refusal.is_some() || !said.faults.is_empty();
        let template = FormTemplate {
            csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
            by: visitor.id().to_string(),
            shell: Shell { failed, ..shell },
            inputs,
            folds: ["idm-connection", "idm-its-people", "idm-its-groups"]
                .map(fold)
                .into_iter()
                .filter(|fold| !fold.1.is_empty())
                .collect(),
            untested: Input { typed: Typed::Tick, ..Input::line(UNTESTED, lang.text("idm-untested"), "off") },
            sheet: self,
            said,
        };
        Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }

    async fn save(self, visitor: &Visitor, id: &ManagerId, change: &Change) -> Result<Response, PageError> {
        let (lang, at) = (visitor.lang(), (visitor.realm(), id));
        let mut done = Ok(());
        if !visitor.form().has(UNTESTED) {
            done =
                trial::before_saving(&asker(visitor), at, change).await.map_err(|error| visitor.visit.store(error))?;
        }
        if done.is_ok() {
            done = visitor
                .transact(|tx| woad_identity_sources::save(tx, at, change, &visitor.caller))
                .await?
                .map_err(Failure::from);
        }
        let refusal = |key, detail| Said { refusal: Some((lang.text(key), detail)), faults: Faults::none() };
        let at_field = |field: String, words| Said { refusal: None, faults: Faults::one(field, words) };
        let said = match done {
            Ok(()) => return visitor.tell(&href(id.as_str()), Outcome::good(lang.text("idm-saved"))).await,
            Err(Failure::Settings(NotChanged::Exists)) => at_field(ID.to_owned(), lang.text("idm-id-taken")),
            Err(Failure::Settings(NotChanged::Changed)) => refusal("idm-changed", String::new()),
            Err(Failure::Settings(NotChanged::Invalid(invalid))) => {
                let field =
                    SETTINGS.iter().find(|setting| setting.name == invalid.setting).map(|setting| fields::id(setting));
                at_field(
                    field.unwrap_or_default(),
                    format!("{}: {}", fields::words(lang, "idm-set-", invalid.setting), invalid.why),
                )
            }
            Err(Failure::Test(why)) => refusal("idm-test-failed", why),
            Err(other) => refusal("idm-not-saved", other.to_string()),
        };
        self.draw(visitor, said).await
    }
}

/// Shows the available presets or, if one is selected, its form.
pub(super) async fn show_new(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    if let Some(sheet) = Sheet::of_preset(&visitor, visitor.asked(PRESET)) {
        return sheet.draw(&visitor, Said::default()).await;
    }
    let shell = visitor
        .read(|view| visitor.see(view, Right::Administer).and_then(|_| visitor.shell(view, Place::IdentityManagers)));
    let of =
        |one: Kind| (kind(visitor.lang(), one.name()), PRESETS.iter().filter(|preset| preset.kind == one).collect());
    Ok(page::show_console(StatusCode::OK, &KindsTemplate { shell: shell.await?, kinds: Kind::ALL.map(of).into() }))
}

pub(super) async fn create(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call.page).await?;
    let (form, preset) = (visitor.form(), visitor.form().get(PRESET).unwrap_or_default());
    let sheet = Sheet::of_preset(&visitor, preset).ok_or_else(|| visitor.visit.fail(PageFault::Stale))?;
    if visitor.only_shows() {
        return sheet.draw(&visitor, Said::default()).await;
    }
    let Ok(id) = ManagerId::parse(&trimmed(form.get(ID).unwrap_or_default()).to_ascii_lowercase()) else {
        return sheet
            .draw(&visitor, Said { refusal: None, faults: Faults::one(ID, visitor.lang().text("idm-id-wrong")) })
            .await;
    };
    let change = Change { preset: Some(preset.to_owned()), values: sheet.stored.changes(form), if_revision: None };
    let change =
        with_key(&asker(&visitor), visitor.realm(), change).await.map_err(|error| visitor.visit.store(error))?;
    sheet.save(&visitor, &id, &change).await
}

pub(super) async fn show_change(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    Sheet::of_manager(&visitor, named(&visitor).await?.1).draw(&visitor, Said::default()).await
}

pub(super) async fn change(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call.page).await?;
    let (id, manager) = named(&visitor).await?;
    let (sheet, form) = (Sheet::of_manager(&visitor, manager), visitor.form());
    if visitor.only_shows() {
        return sheet.draw(&visitor, Said::default()).await;
    }
    let read = Revision(form.get(REVISION).and_then(|text| text.parse().ok()).unwrap_or_default());
    let change = Change { preset: None, values: sheet.stored.changes(form), if_revision: Some(read) };
    sheet.save(&visitor, &id, &change).await
}
