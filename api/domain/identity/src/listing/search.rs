//! Searches as a management interface makes them: a part of a name, a label, an authority, and a page of what is found.

use std::ops::Range;

use memchr::memmem::Finder;

use super::fields::{Field, Fields, folded, label};
use super::full_names;
use super::in_order::InOrder;
use super::list::{List, Question};
use super::slots::Selection;
use super::{Id, OfRealm};
use crate::ids::UserId;
use crate::user::Authority;

/// Some of a list's ids, and how many there are in all.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// How many there are on all pages.
    pub total: usize,
    /// Those of the page that was asked for; fewer, or none, if the list ends before.
    pub ids: Vec<Id>,
}

/// The order of people who were found. Equal ones are sorted by id; those without a value come last.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchOrder {
    /// Given name, then family name.
    #[default]
    Name,
    /// User name.
    UserName,
    /// The e-mail address that counts.
    Email,
    /// When the record was made.
    Created,
}

/// A search for people.
#[derive(Clone, Copy, Debug, Default)]
pub struct Search<'a> {
    /// A part of a name or address, or the beginning of an id; empty: everybody.
    pub text: &'a str,
    /// The order of what is found.
    pub by: SearchOrder,
    /// Whether that order is reversed.
    pub descending: bool,
    /// Whether secondary email addresses and certificates are hidden from the caller, and so are not searched.
    pub summary_only: bool,
}

impl SearchOrder {
    const fn fields(self) -> &'static [Field] {
        match self {
            Self::Name => &[Field::GivenName, Field::FamilyName],
            Self::UserName => &[Field::UserName],
            Self::Email => &[Field::Email],
            Self::Created => &[Field::Created],
        }
    }
}

/// The fields that are searched besides a user's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SearchedFields {
    PrimaryEmail,
    Emails,
    EmailsAndCertificates,
}

/// Text that is looked for in people.
struct Text {
    folded: String,
    finder: Finder<'static>,
}

impl Text {
    fn of(text: &str) -> Self {
        let folded = folded(text);
        Self { finder: Finder::new(&folded).into_owned(), folded }
    }

    fn is_in(&self, value: &[u8]) -> bool {
        self.finder.find(value).is_some()
    }

    /// Whether "given family", user name or another searched field holds it.
    fn is_of(&self, row: Fields<'_>, searched: SearchedFields) -> bool {
        let (mut given, mut family) = (&[][..], &[][..]);
        for (field, value) in row.each() {
            match field {
                Field::FamilyName => family = value,
                Field::GivenName => given = value,
                Field::CertificateSubject if searched != SearchedFields::EmailsAndCertificates => continue,
                Field::Email if searched == SearchedFields::PrimaryEmail && row.first(field) != Some(value) => continue,
                Field::UserName | Field::Email | Field::CertificateSubject => {}
                _ => continue,
            }
            if self.is_in(value) {
                return true;
            }
        }
        !given.is_empty() && !family.is_empty() && self.is_across(given, family)
    }

    /// Whether it begins in one name and ends in the next.
    fn is_across(&self, given: &[u8], family: &[u8]) -> bool {
        let mut splits = self.folded.match_indices(' ').map(|(at, space)| {
            let (before, behind) = self.folded.split_at(at);
            (before, behind.strip_prefix(space).unwrap_or_default())
        });
        splits.any(|(before, behind)| given.ends_with(before.as_bytes()) && family.starts_with(behind.as_bytes()))
    }

    /// People whose names or addresses hold it.
    fn select(&self, people: &List, searched: SearchedFields) -> Selection {
        if self.folded.is_empty() {
            return people.all();
        }
        let name = format!("{searched:?} {}", self.folded);
        let holds = |row: Fields<'_>| self.is_of(row, searched);
        people.select(name.as_bytes(), &Question::new(&holds).with_text(self.folded.as_bytes()))
    }

    /// Adds everything whose id begins with it.
    fn add_by_id(&self, list: &List, found: &mut Selection) {
        let completed = |with: &str| {
            let rest = with.get(self.folded.len()..)?;
            UserId::parse(&format!("{}{rest}", self.folded)).ok()
        };
        let first = completed("00000000-0000-0000-0000-000000000000");
        let last = completed("ffffffff-ffff-ffff-ffff-ffffffffffff");
        if let (Some(first), Some(last)) = (first, last) {
            let order = list.by_id();
            for slot in order.slots(order.before(None, first.0, false)..order.before(None, last.0, true)) {
                found.set(slot, true);
            }
        }
    }
}

/// Looks for a label.
fn labelled(list: &List, prefix: &str, name: &str, value: Option<&str>) -> Selection {
    let wanted = label(prefix, name, value.unwrap_or_default());
    let holds = |row: Fields<'_>| {
        row.all(Field::Label).any(|one| if value.is_some() { one == wanted } else { one.starts_with(&wanted) })
    };
    let name = [if value.is_some() { "label " } else { "labels " }.as_bytes(), &wanted].concat();
    list.select(&name, &Question::new(&holds).with_word(Field::Label, &wanted))
}

impl OfRealm {
    /// People whose "given family" name, user name, e-mail address or certificate subject holds the text, ignoring case,
    /// width and Unicode normal form, or whose id begins with it.
    #[must_use]
    pub fn search_people(&self, search: &Search<'_>, places: Range<usize>) -> Found {
        let Some(order) = self.users.sorted(search.by.fields()) else { return Found::default() };
        let text = Text::of(search.text);
        if text.folded.is_empty() {
            return Found::page(&order, search.descending, places);
        }
        let searched =
            if search.summary_only { SearchedFields::PrimaryEmail } else { SearchedFields::EmailsAndCertificates };
        let mut found = text.select(&self.users, searched);
        text.add_by_id(&self.users, &mut found);
        Found::page(&order.only(&found), search.descending, places)
    }

    /// People with this label, by user name. `value` `None`: whatever its value. All three are compared exactly.
    #[must_use]
    pub fn people_labelled(&self, prefix: &str, name: &str, value: Option<&str>, places: Range<usize>) -> Found {
        self.by_user_name(&labelled(&self.users, prefix, name, value), places)
    }

    /// People with an authority, by user name. Whether they are active does not matter.
    #[must_use]
    pub fn people_with(&self, authority: Authority, places: Range<usize>) -> Found {
        let wanted = [authority as u8];
        let holds = |row: Fields<'_>| row.all(Field::Authority).any(|one| one == wanted);
        let question = Question::new(&holds).with_word(Field::Authority, &wanted);
        self.by_user_name(&self.users.select(&[b"authority ", &wanted[..]].concat(), &question), places)
    }

    /// Searches these people, in any order, for a text in their "given family" name, user name or e-mail address.
    /// Returns them by user name. Unknown ids are left out.
    #[must_use]
    pub fn among(&self, ids: &[Id], text: &str, places: Range<usize>) -> Found {
        let (text, mut found) = (Text::of(text), Selection::default());
        for id in ids {
            if let Some((slot, row)) = self.users.slot_and_row(id)
                && text.is_of(row, SearchedFields::Emails)
            {
                found.set(slot, true);
            }
        }
        self.by_user_name(&found, places)
    }

    /// Searches everybody except these people for a text in their "given family" name, user name or e-mail address.
    /// Returns them by user name.
    #[must_use]
    pub fn others(&self, ids: &[Id], text: &str, places: Range<usize>) -> Found {
        let mut found = Text::of(text).select(&self.users, SearchedFields::Emails);
        for slot in ids.iter().filter_map(|id| self.users.slot(id)) {
            found.set(slot, false);
        }
        self.by_user_name(&found, places)
    }

    /// Groups whose full name (`a/b/c`) holds the text, ignoring case, width and Unicode normal form, or whose id begins
    /// with it, by full name. Empty text: all.
    #[must_use]
    pub fn search_groups(&self, text: &str, places: Range<usize>) -> Found {
        let text = Text::of(text);
        let mut found = self.groups.full_names().with(text.folded.as_bytes());
        text.add_by_id(&self.groups, &mut found);
        self.by_full_name(&found, places)
    }

    /// A group's full name; `None`: there is no such group.
    #[must_use]
    pub fn group_name(&self, id: &Id) -> Option<String> {
        full_names::given(&self.groups, id)
    }

    /// Groups with this label, by full name. `value` `None`: whatever its value. All three are compared exactly.
    #[must_use]
    pub fn groups_labelled(&self, prefix: &str, name: &str, value: Option<&str>, places: Range<usize>) -> Found {
        self.by_full_name(&labelled(&self.groups, prefix, name, value), places)
    }

    fn by_user_name(&self, found: &Selection, places: Range<usize>) -> Found {
        let order = self.users.ordered(Field::UserName);
        order.map_or_else(Found::default, |order| Found::page(&order.only(found), false, places))
    }

    fn by_full_name(&self, found: &Selection, places: Range<usize>) -> Found {
        let slots = self.groups.full_names().slots().filter(|slot| found.has(*slot));
        let ids: Vec<Id> = slots.filter_map(|slot| self.groups.id(slot)).collect();
        Found { total: ids.len(), ids: ids.into_iter().take(places.end).skip(places.start).collect() }
    }
}

impl Found {
    fn page(order: &InOrder<'_>, descending: bool, places: Range<usize>) -> Self {
        let total = order.len();
        let (start, end) = (places.start.min(total), places.end.min(total));
        if !descending {
            return Self { total, ids: order.ids(start..end) };
        }
        let mut ids = order.ids(total - end..total - start.min(end));
        ids.reverse();
        Self { total, ids }
    }
}
