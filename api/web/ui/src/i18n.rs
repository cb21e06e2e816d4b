//! Localised messages from `messages/`, which has one Fluent file per page and language.

use std::sync::LazyLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};
use unic_langid::LanguageIdentifier;

/// A supported language. Every message exists in each of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lang {
    /// English, the default when no other supported language is requested.
    En,
    /// German.
    De,
    /// French.
    Fr,
    /// Italian.
    It,
}

macro_rules! message_files {
    ($language:literal) => {
        &[
            include_str!(concat!("../messages/", $language, "/common.ftl")),
            include_str!(concat!("../messages/", $language, "/menu.ftl")),
            include_str!(concat!("../messages/", $language, "/login.ftl")),
            include_str!(concat!("../messages/", $language, "/certificate.ftl")),
            include_str!(concat!("../messages/", $language, "/factor.ftl")),
            include_str!(concat!("../messages/", $language, "/provider.ftl")),
            include_str!(concat!("../messages/", $language, "/consent.ftl")),
            include_str!(concat!("../messages/", $language, "/device.ftl")),
            include_str!(concat!("../messages/", $language, "/aup.ftl")),
            include_str!(concat!("../messages/", $language, "/scopes.ftl")),
            include_str!(concat!("../messages/", $language, "/account.ftl")),
            include_str!(concat!("../messages/", $language, "/link.ftl")),
            include_str!(concat!("../messages/", $language, "/password_reset.ftl")),
            include_str!(concat!("../messages/", $language, "/register.ftl")),
            include_str!(concat!("../messages/", $language, "/invitation.ftl")),
            include_str!(concat!("../messages/", $language, "/requests.ftl")),
            include_str!(concat!("../messages/", $language, "/groups.ftl")),
            include_str!(concat!("../messages/", $language, "/profile.ftl")),
            include_str!(concat!("../messages/", $language, "/home.ftl")),
            include_str!(concat!("../messages/", $language, "/own_clients.ftl")),
            include_str!(concat!("../messages/", $language, "/dashboard.ftl")),
            include_str!(concat!("../messages/", $language, "/search.ftl")),
            include_str!(concat!("../messages/", $language, "/users.ftl")),
            include_str!(concat!("../messages/", $language, "/user_import.ftl")),
            include_str!(concat!("../messages/", $language, "/user_sign_ins.ftl")),
            include_str!(concat!("../messages/", $language, "/group_tree.ftl")),
            include_str!(concat!("../messages/", $language, "/clients.ftl")),
            include_str!(concat!("../messages/", $language, "/client_form.ftl")),
            include_str!(concat!("../messages/", $language, "/client_tabs.ftl")),
            include_str!(concat!("../messages/", $language, "/scope_policies.ftl")),
            include_str!(concat!("../messages/", $language, "/identity_sources.ftl")),
            include_str!(concat!("../messages/", $language, "/federation.ftl")),
            include_str!(concat!("../messages/", $language, "/subscriptions.ftl")),
            include_str!(concat!("../messages/", $language, "/audit.ftl")),
            include_str!(concat!("../messages/", $language, "/settings.ftl")),
            include_str!(concat!("../messages/", $language, "/sent_emails.ftl")),
            include_str!(concat!("../messages/", $language, "/voms.ftl")),
            include_str!(concat!("../messages/", $language, "/authorization.ftl")),
            include_str!(concat!("../messages/", $language, "/token_preview.ftl")),
            include_str!(concat!("../messages/", $language, "/extensions.ftl")),
            include_str!(concat!("../messages/", $language, "/error.ftl")),
            include_str!(concat!("../messages/", $language, "/timestamp.ftl")),
        ]
    };
}

type MessageBundle = FluentBundle<FluentResource>;

static EN: LazyLock<MessageBundle> = LazyLock::new(|| build_bundle(Lang::En));
static DE: LazyLock<MessageBundle> = LazyLock::new(|| build_bundle(Lang::De));
static FR: LazyLock<MessageBundle> = LazyLock::new(|| build_bundle(Lang::Fr));
static IT: LazyLock<MessageBundle> = LazyLock::new(|| build_bundle(Lang::It));

/// Builds a language's bundle. Malformed messages are skipped; a test ensures that there are none.
fn build_bundle(lang: Lang) -> MessageBundle {
    let mut bundle = MessageBundle::new_concurrent(vec![lang.identifier()]);
    // Names are isolated in HTML instead, with `dir=auto`.
    bundle.set_use_isolating(false);
    for file in lang.files() {
        let resource = FluentResource::try_new((*file).to_owned()).unwrap_or_else(|(parsed, _)| parsed);
        bundle.add_resource_overriding(resource);
    }
    bundle
}

impl Lang {
    /// All languages, the default first.
    pub const ALL: [Self; 4] = [Self::En, Self::De, Self::Fr, Self::It];

    /// Returns the language tag (BCP 47).
    #[must_use]
    pub const fn tag(self) -> &'static str {
        match self {
            Self::En => "en",
            Self::De => "de",
            Self::Fr => "fr",
            Self::It => "it",
        }
    }

    /// Returns the language's name in that language.
    #[must_use]
    pub const fn native_name(self) -> &'static str {
        match self {
            Self::En => "English",
            Self::De => "Deutsch",
            Self::Fr => "Français",
            Self::It => "Italiano",
        }
    }

    /// Returns the contents of the language's message files.
    #[must_use]
    pub const fn files(self) -> &'static [&'static str] {
        match self {
            Self::En => message_files!("en"),
            Self::De => message_files!("de"),
            Self::Fr => message_files!("fr"),
            Self::It => message_files!("it"),
        }
    }

    fn identifier(self) -> LanguageIdentifier {
        self.tag().parse().unwrap_or_default()
    }

    fn bundle(self) -> &'static MessageBundle {
        match self {
            Self::En => &EN,
            Self::De => &DE,
            Self::Fr => &FR,
            Self::It => &IT,
        }
    }

    /// Formats a message without arguments as plain text.
    #[must_use]
    pub fn text(self, key: &str) -> String {
        self.format(key, &FluentArgs::new())
    }

    /// Formats a message with one argument as plain text.
    pub fn with<'a>(self, key: &str, name: &'static str, value: impl Into<FluentValue<'a>>) -> String {
        let mut args = FluentArgs::new();
        args.set(name, value);
        self.format(key, &args)
    }

    /// Formats a message about a number of items. `$count` selects the plural form, and `$number` is the same number,
    /// formatted.
    #[must_use]
    pub fn format_count(self, key: &str, count: usize) -> String {
        let mut args = FluentArgs::new();
        args.set("count", count);
        args.set("number", self.format_number(count));
        self.format(key, &args)
    }

    /// Formats a number with digit grouping: "2,140".
    #[must_use]
    pub fn format_number(self, number: usize) -> String {
        let digits = number.to_string();
        let separator = self.text("number-separator");
        let mut out = String::new();
        for (position, digit) in digits.chars().enumerate() {
            if position > 0 && (digits.len() - position).is_multiple_of(3) {
                out.push_str(&separator);
            }
            out.push(digit);
        }
        out
    }

    /// Formats a list of items: "name, e-mail address and groups".
    #[must_use]
    pub fn format_list(self, items: &[String]) -> String {
        let [first @ .., last] = items else { return String::new() };
        if first.is_empty() {
            return last.clone();
        }
        let mut args = FluentArgs::new();
        args.set("items", first.join(", "));
        args.set("last", last.as_str());
        self.format("list", &args)
    }

    /// Formats a message with arguments as plain text. A missing message is shown as its key.
    #[must_use]
    pub fn format(self, key: &str, args: &FluentArgs<'_>) -> String {
        let pattern = self.bundle().get_message(key).and_then(|message| message.value());
        pattern.map_or_else(
            || key.to_owned(),
            |pattern| self.bundle().format_pattern(pattern, Some(args), &mut Vec::new()).into_owned(),
        )
    }
}
