//! The kinds of mail.
//!
//! A new one is an entry in the list below and its texts, `letters/LANGUAGE/NAME.txt` for each language. The first line of a text is
//! `Subject: …`, then comes an empty line, and then what the mail says, as a [template](super::template).

use serde_json::{Map, Value, json};

/// A value that a mail may name, with an example of it.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    /// Its name in the template.
    pub name: &'static str,
    /// An example.
    pub value: Value,
    /// Whether it may be missing, so that the template has to ask for it by `{% if … %}`.
    pub optional: bool,
}

impl Sample {
    fn of((name, value): (&'static str, Value)) -> Self {
        let required = name.strip_suffix('?');
        Self { name: required.unwrap_or(name), value, optional: required.is_some() }
    }
}

macro_rules! letters {
    ($($(#[doc = $when:tt])+ $letter:ident $name:literal $({ $($value:literal: $sample:expr),+ $(,)? })?,)+) => {
        /// A kind of mail.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Letter {
            $($(#[doc = $when])+ $letter,)+
        }

        impl Letter {
            /// All of them, in the order in which people read them.
            pub const ALL: &[Self] = &[$(Self::$letter),+];

            /// Its name in the outbox, in `woadctl letter`, and of its texts' files.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$letter => $name,)+
                }
            }

            /// When it is sent, in a sentence.
            #[must_use]
            pub fn when(self) -> &'static str {
                match self {
                    $(Self::$letter => concat!($($when),+).trim(),)+
                }
            }

            /// Its texts by language.
            pub(super) const fn texts(self) -> [(&'static str, &'static str); 4] {
                match self {
                    $(Self::$letter => [
                        ("en", include_str!(concat!("../../letters/en/", $name, ".txt"))),
                        ("de", include_str!(concat!("../../letters/de/", $name, ".txt"))),
                        ("fr", include_str!(concat!("../../letters/fr/", $name, ".txt"))),
                        ("it", include_str!(concat!("../../letters/it/", $name, ".txt"))),
                    ],)+
                }
            }

            /// The values that its texts may name, besides `organisation` and `name`.
            #[must_use]
            pub fn samples(self) -> Vec<Sample> {
                let all: Vec<(&'static str, Value)> = match self {
                    $(Self::$letter => vec![$($(($value, json!($sample))),+)?],)+
                };
                all.into_iter().map(Sample::of).collect()
            }
        }
    };
}

/// A link as mails have it.
const LINK: &str = "https://iam.example.org/link/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA";

// The comment says when the mail is sent; operators read it. The values are those that its sender gives, each with an example: by
// these, texts are tried. `"reason?"` may be missing.
letters! {
    /// Somebody asked for a new password on the sign-in page.
    ForgottenPassword "forgotten-password" { "user": "mira", "link": LINK, "minutes": 60 },
    /// A new password was requested for a user who signs in at an identity provider and may have no local one.
    ExternalSignIn "external-sign-in" {
        "user": "mira",
        "provider": "Example University",
        "link": "https://iam.example.org/login",
    },
    /// A password was set or changed.
    PasswordChanged "password-changed" { "user": "mira", "link": "https://iam.example.org/forgotten" },
    /// Somebody has to add their first second factor, and opens this link before.
    FactorConfirm "factor-confirm" {
        "user": "mira",
        "link": "https://iam.example.org/login/factor/mail/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "password_link": "https://iam.example.org/forgotten",
    },
    /// A second factor was added or removed, a recovery code was used, or a passkey may have been copied.
    FactorsChanged "factors-changed" {
        "user": "mira",
        "added": true,
        "removed": false,
        "renewed": false,
        "recovered": false,
        "copied": false,
        "link": "https://iam.example.org/account",
        "help?": "help@example.org",
    },
    /// Somebody signed in to an account in a browser that had not signed in to it before.
    NewBrowser "new-browser" { "user": "mira", "link": "https://iam.example.org/account" },
    /// Somebody wants to use this address for their account, and has to confirm it.
    AddressConfirm "address-confirm" {
        "link": "https://iam.example.org/account/email/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "hours": 24,
    },
    /// An account has another address: the former one gets it.
    AddressChanged "address-changed" { "user": "mira", "help?": "help@example.org" },
    /// An administrator made an account for somebody, who has no password yet.
    AccountCreated "account-created" { "user": "mira", "link": LINK, "days": 7 },
    /// An account was suspended.
    AccountSuspended "account-suspended" { "user": "mira", "help?": "help@example.org" },
    /// A suspended account works again.
    AccountRestored "account-restored" { "user": "mira", "link": "https://iam.example.org/account" },
    /// An account was made one of a program, or one of a person.
    AccountKind "account-kind" { "user": "mira", "service": true },
    /// An application was suspended, or works again; its owners and contacts get it.
    ClientStatus "client-status" { "client": "Data portal", "id": "data-portal", "active": false },
    /// Somebody applied for an account with this address, and has to confirm it.
    RegistrationConfirm "registration-confirm" {
        "link": "https://iam.example.org/register/confirm/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "days": 7,
    },
    /// Somebody applied for an account with the address of a member.
    RegistrationKnown "registration-known" {
        "user": "mira",
        "link": "https://iam.example.org/login",
        "help?": "help@example.org",
    },
    /// A registration was approved. Without a link, the one that confirmed it leads to the password.
    RegistrationApproved "registration-approved" { "user": "mira", "link?": LINK, "days": 7 },
    /// A registration was refused.
    RegistrationRefused "registration-refused" { "reason?": "Please apply with the address of your institute." },
    /// Somebody who applied seems to be a member already, and is asked.
    RegistrationSimilar "registration-similar" {
        "link": "https://iam.example.org/register/confirm/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
    },
    /// Registrations or requests to join groups wait for somebody who may decide; at most once an hour.
    RequestsWaiting "requests-waiting" {
        "registrations": 2,
        "group_requests": 1,
        "people": ["Mira Vogt", "Bert Lund"],
        "more": 1,
        "link": "https://iam.example.org/requests",
    },
    /// A member was let into a group that they asked to join.
    GroupApproved "group-approved" {
        "group": "array/pulsars",
        "until?": "2027-01-31",
        "link": "https://iam.example.org/account",
    },
    /// A member was not let into a group that they asked to join.
    GroupRefused "group-refused" {
        "group": "array/pulsars",
        "reason": "The group is for members of the shift crew.",
        "link": "https://iam.example.org/account/groups",
    },
    /// Requests to join groups have waited for days for somebody who may decide; at most once a day.
    GroupRequestsOld "group-requests-old" {
        "count": 3,
        "requests": ["Mira Vogt: array/pulsars", "Bert Lund: array"],
        "more": 1,
        "link": "https://iam.example.org/requests/groups",
    },
    /// A member's time in a group ends soon.
    MembershipEnds "membership-ends" {
        "group": "array/pulsars",
        "until": "2027-01-31",
        "link": "https://iam.example.org/account",
    },
    /// The time of members in a group ends soon: for those who look after it, at most once a week.
    MembershipsEnd "memberships-end" {
        "group": "array/pulsars",
        "count": 3,
        "people": ["Mira Vogt", "Bert Lund"],
        "more": 1,
        "until": "2027-01-31",
        "link": "https://iam.example.org/requests/groups/01890a5d-ac96-774b-bcce-b302099a8057",
    },
    /// Somebody is invited to join.
    Invitation "invitation" {
        "inviter?": "Ines Falk",
        "groups": ["array/pulsars"],
        "link": "https://iam.example.org/invitation/4fT0XqvqL0Yk3cXn1x0m5kB2mV8rQw7sZ9dHjE6uNaA",
        "days": 7,
    },
    /// A member wants to use an invitation that was sent to another address: whoever invited decides.
    InvitationClaimed "invitation-claimed" {
        "inviter?": "Ines Falk",
        "invited": "bert@example.org",
        "person": "Mira Vogt",
        "address?": "mira@example.org",
        "groups": ["array/pulsars"],
        "link": "https://iam.example.org/requests/invitations",
    },
    /// A member may use an invitation that was sent to another address.
    InvitationAllowed "invitation-allowed" { "groups": ["array/pulsars"], "link": "https://iam.example.org/account" },
    /// Somebody has to sign the rules of use: they are new, or were changed, or an administrator asks for it.
    RulesToSign "rules-to-sign" { "by?": "2027-01-31", "link": "https://iam.example.org/rules" },
    /// A signature under the rules of use ends soon, or has ended.
    RulesSignatureEnds "rules-signature-ends" { "ends?": "2027-01-31", "link": "https://iam.example.org/rules" },
    /// An account's end date comes within two weeks.
    AccountEnds "account-ends" { "user": "mira", "until": "2027-12-31", "help?": "help@example.org" },
    /// An account's end date has passed, and it works for some more days.
    AccountInGrace "account-in-grace" { "user": "mira", "until": "2028-01-07", "help?": "help@example.org" },
    /// Nobody has used an account for long, and it will be suspended.
    AccountUnused "account-unused" {
        "user": "mira",
        "days": 400,
        "until": "2028-01-14",
        "help?": "help@example.org",
        "link": "https://iam.example.org/account",
    },
    /// An account has ended: its end date has passed, or nobody used it.
    AccountEnded "account-ended" { "user": "mira", "unused": false, "kept?": "2028-02-06", "help?": "help@example.org" },
    /// An account was removed that had ended.
    AccountRemoved "account-removed" { "user": "mira" },
    /// Nobody has used an application for long, and it will be suspended; its owners and contacts get it.
    ClientUnused "client-unused" { "client": "Data portal", "id": "data-portal", "days": 200, "until": "2028-01-14" },
    /// An application was suspended that nobody used; its owners and contacts get it.
    ClientEnded "client-ended" { "client": "Data portal", "id": "data-portal", "kept?": "2028-02-06" },
    /// A receiver of events was switched off, after days of failures or at its own wish; administrators get it.
    ReceiverOff "receiver-off" { "receiver": "crm", "answer": "503 Service Unavailable", "link": "https://iam.example.org/access/receivers" },
    /// Many accounts or applications are to be suspended or removed, and an administrator has to agree; at most once a week.
    EndsWaiting "ends-waiting" { "people": 300, "all": 1000, "clients": 0, "realm": "vo" },
}

impl Letter {
    /// The one of that name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|letter| letter.name() == name)
    }

    /// The samples as a mail's values; without those that may be missing, if so wished.
    #[must_use]
    pub fn example(self, whole: bool) -> Map<String, Value> {
        let samples = self.samples().into_iter();
        samples.map(|one| (one.name.to_owned(), if whole || !one.optional { one.value } else { Value::Null })).collect()
    }
}
