//! A registration request, as approvers see it in a list.

use askama::filters::Safe;
use raft_store_core::{Abort, Read as _, View};
use woad_enrolment::group_request::called;
use woad_enrolment::registration::{Application, Likeness, similar};
use woad_identity::access::{self, Caller, Right};
use woad_identity::registration::RegistrationRequest;
use woad_identity::text::{fold, mailbox};
use woad_identity::user::User;
use woad_identity::{UserId, invitation};

use woad_ui::html::{around, fill, isolated, plain};
use woad_ui::text::Lang;
use woad_ui::visit::Visit;
use woad_ui::{mail_words, moment};

/// The prefix of the checkbox names; the request's ID follows.
pub(super) const REQUEST: &str = "request-";

/// One registration request in the list.
pub(super) struct RequestLine {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) email: String,
    /// Whether the applicant has verified the email address.
    pub(super) proved: bool,
    /// How long the request has been waiting, as text.
    pub(super) waits: String,
    pub(super) groups: Vec<String>,
    pub(super) notes: String,
    /// Whether it was selected in a form that is being redisplayed.
    pub(super) ticked: bool,
    /// Warnings for the approver: possible duplicates, and email delivery problems.
    pub(super) warnings: Vec<Safe<String>>,
}

/// An existing member who may be the same user as the applicant.
pub(super) struct Alike {
    pub(super) id: UserId,
    pub(super) row: User,
    pub(super) why: Vec<Likeness>,
}

/// Returns whether the applicant's name, username or email address contains the search text, which must be folded.
pub(super) fn holds(row: &RegistrationRequest, words: &str) -> bool {
    [&row.full_name(), &row.user_name, &row.email].into_iter().any(|text| fold::word(text).contains(words))
}

/// Finds the members who may be the applicant, as far as the caller is allowed to see members.
pub(super) fn alike(
    visit: &Visit,
    view: &View<'_>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Vec<Alike>, Abort> {
    let realm = &visit.call.realm.key;
    let seen = match access::see(view, realm, caller, Right::FindPeople) {
        Ok(seen) => seen,
        Err(abort) if abort.denial().is_some() => return Ok(Vec::new()),
        Err(abort) => return Err(abort),
    };
    let mut all: Vec<Alike> = Vec::new();
    for (id, why) in similar(view, realm, row)? {
        match all.iter_mut().find(|known| known.id == id) {
            Some(known) => known.why.push(why),
            None => all.extend(seen.user(id)?.map(|person| Alike { id, row: person.row, why: vec![why] })),
        }
    }
    Ok(all)
}

/// Describes a possible duplicate, such as "May be Mira Vogt (mvogt): same certificate and similar name."
pub(super) fn alike_words(lang: Lang, one: &Alike) -> Safe<String> {
    let why = one.why.iter().map(|why| {
        lang.text(match why {
            Likeness::Certificate => "requests-alike-certificate",
            Likeness::CertificateName => "requests-alike-certificate-name",
            Likeness::Address => "requests-alike-address",
            Likeness::Name => "requests-alike-name",
        })
    });
    let why = lang.list(&why.collect::<Vec<_>>());
    let name = format!("{} ({})", isolated(&called(&one.row)), isolated(&one.row.user_name));
    fill(lang, "requests-alike", &[("name", name), ("why", plain(&why).0)])
}

/// Describes the invitation of an applicant who responded to one but still needs approval.
pub(super) fn invited(
    visit: &Visit,
    view: &View<'_>,
    row: &RegistrationRequest,
) -> Result<Option<Safe<String>>, Abort> {
    let (lang, Some(id)) = (visit.lang, row.invitation()?) else { return Ok(None) };
    Ok(Some(match invitation::get(view, &visit.call.realm.key, id)? {
        None => plain(&lang.text("requests-invited-gone")),
        Some(found) if mailbox::is_same(&found.row.email, &row.email) => plain(&lang.text("requests-invited-lapsed")),
        Some(found) => around(lang, "requests-invited", "address", &found.row.email),
    }))
}

impl RequestLine {
    pub(super) fn new(visit: &Visit, view: &View<'_>, one: Application, caller: &Caller) -> Result<Self, Abort> {
        let (lang, row) = (visit.lang, one.request.row);
        let mut warnings: Vec<Safe<String>> =
            alike(visit, view, &row, caller)?.iter().map(|one| alike_words(lang, one)).collect();
        warnings.extend(invited(visit, view, &row)?);
        // An applicant who has verified the address did receive the email, whatever its status says.
        let lost = one.mail.filter(|mail| !row.proved && mail_words::is_lost(mail));
        warnings.extend(lost.and_then(|mail| mail_words::trouble(lang, &mail)).map(|words| plain(&words)));
        let span = moment::span(lang, view.now().0.saturating_sub(row.created_ms) / 1000);
        Ok(Self {
            id: one.request.key.1.to_string(),
            ticked: visit.call.form.has(&format!("{REQUEST}{}", one.request.key.1)),
            name: row.full_name(),
            proved: row.proved,
            waits: lang.with("requests-waits", "span", span),
            groups: one.groups,
            warnings,
            email: row.email,
            notes: row.notes,
        })
    }
}
