//! Paged searches for management interfaces: by part of a name, by label, or by authority.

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

/// One page of matching IDs, and the total number of matches.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// The number of matches on all pages.
    pub total: usize,
    /// The IDs on the requested page. There are fewer, or none, if the results end earlier.
    pub ids: Vec<Id>,
}

/// The sort order of a user search. Ties are sorted by ID, and users without a value come last.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SearchOrder {
    /// Given name, then family name.
    #[default]
    Name,
    /// User name.
    UserName,
    /// Primary email address.
    Email,
    /// Creation time.
    Created,
}

/// The parameters of a user search.
#[derive(Clone, Copy, Debug, Default)]
pub struct Search<'a> {
    /// Part of a name or email address, or the beginning of an ID. Empty text matches all users.
    pub text: &'a str,
    /// The sort order of the results.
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

/// A matcher for search text.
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

    /// Returns whether the text occurs in "given family", the user name, or another searched field.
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

    /// Returns whether the text begins in the given name and ends in the family name.
    fn is_across(&self, given: &[u8], family: &[u8]) -> bool {
        let mut splits = self.folded.match_indices(' ').map(|(at, space)| {
            let (before, behind) = self.folded.split_at(at);
            (before, behind.strip_prefix(space).unwrap_or_default())
        });
        splits.any(|(before, behind)| given.ends_with(before.as_bytes()) && family.starts_with(behind.as_bytes()))
    }

    /// Selects the users whose names or email addresses contain the text.
    fn select(&self, people: &List, searched: SearchedFields) -> Selection {
        if self.folded.is_empty() {
            return people.all();
        }
        let name = format!("{searched:?} {}", self.folded);
        let holds = |row: Fields<'_>| self.is_of(row, searched);
        people.select(name.as_bytes(), &Question::new(&holds).with_text(self.folded.as_bytes()))
    }

    /// Adds every resource whose ID begins with the text.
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

/// Selects the resources that have a label.
fn labelled(list: &List, prefix: &str, name: &str, value: Option<&str>) -> Selection {
    let wanted = label(prefix, name, value.unwrap_or_default());
    let holds = |row: Fields<'_>| {
        row.all(Field::Label).any(|one| if value.is_some() { one == wanted } else { one.starts_with(&wanted) })
    };
    let name = [if value.is_some() { "label " } else { "labels " }.as_bytes(), &wanted].concat();
    list.select(&name, &Question::new(&holds).with_word(Field::Label, &wanted))
}

impl OfRealm {
    /// Finds users whose "given family" name, user name, email address or certificate subject contains the text,
    /// ignoring case, width and Unicode normal form, or whose ID begins with it.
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

    /// Returns the users with this label, sorted by user name. If `value` is `None`, any value matches. Prefix, name
    /// and value are compared exactly.
    #[must_use]
    pub fn people_labelled(&self, prefix: &str, name: &str, value: Option<&str>, places: Range<usize>) -> Found {
        self.by_user_name(&labelled(&self.users, prefix, name, value), places)
    }

    /// Returns the users with an authority, active or not, sorted by user name.
    #[must_use]
    pub fn people_with(&self, authority: Authority, places: Range<usize>) -> Found {
        let wanted = [authority as u8];
        let holds = |row: Fields<'_>| row.all(Field::Authority).any(|one| one == wanted);
        let question = Question::new(&holds).with_word(Field::Authority, &wanted);
        self.by_user_name(&self.users.select(&[b"authority ", &wanted[..]].concat(), &question), places)
    }

    /// Searches the users in `ids`, which may be in any order, for text in their "given family" name, user name or
    /// email address. Returns them sorted by user name. Unknown IDs are ignored.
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

    /// Searches all users except those in `ids` for text in their "given family" name, user name or email address.
    /// Returns them sorted by user name.
    #[must_use]
    pub fn others(&self, ids: &[Id], text: &str, places: Range<usize>) -> Found {
        let mut found = Text::of(text).select(&self.users, SearchedFields::Emails);
        for slot in ids.iter().filter_map(|id| self.users.slot(id)) {
            found.set(slot, false);
        }
        self.by_user_name(&found, places)
    }

    /// Finds groups whose full name (`a/b/c`) contains the text, ignoring case, width and Unicode normal form, or whose
    /// ID begins with it. Returns them sorted by full name. Empty text matches all groups.
    #[must_use]
    pub fn search_groups(&self, text: &str, places: Range<usize>) -> Found {
        let text = Text::of(text);
        let mut found = self.groups.full_names().with(text.folded.as_bytes());
        text.add_by_id(&self.groups, &mut found);
        self.by_full_name(&found, places)
    }

    /// Returns a group's full name, or `None` if the group does not exist.
    #[must_use]
    pub fn group_name(&self, id: &Id) -> Option<String> {
        full_names::given(&self.groups, id)
    }

    /// Returns the groups with this label, sorted by full name. If `value` is `None`, any value matches. Prefix, name
    /// and value are compared exactly.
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
