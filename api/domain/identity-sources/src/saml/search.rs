//! Searches for SAML IdPs by word prefixes in their names, in any language, and in their domains.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;
use url::Url;
use woad_identity::text::fold;
use woad_saml::Institute;

/// IdPs in this category are not offered in the search, but a direct link to them still works.
const HIDDEN: &str = "http://refeds.org/category/hide-from-discovery";
/// The maximum number of words used from a query, and the maximum number indexed per IdP.
const MAX_WORDS: (usize, usize) = (8, 200);

/// An IdP as it is shown to users who choose one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    /// The IdP's entity ID.
    pub entity_id: String,
    /// The IdP's display names, by language.
    pub names: Vec<(String, String)>,
    /// The IdP's domain or host, which distinguishes IdPs with the same name.
    pub domain: String,
}

impl Listed {
    /// Creates the summary of an IdP.
    #[must_use]
    pub fn of(institute: &Institute) -> Self {
        let host = || Url::parse(&institute.sign_in_url).ok()?.host_str().map(str::to_owned);
        let domain = institute.scopes.iter().find(|scope| !scope.starts_with('/')).cloned().or_else(host);
        Self {
            entity_id: institute.entity_id.clone(),
            names: institute.names.clone().into_iter().collect(),
            domain: domain.unwrap_or_default(),
        }
    }

    /// Returns the display name in this language, falling back to English and then to any language.
    #[must_use]
    pub fn name(&self, language: &str) -> &str {
        let of = |wanted| self.names.iter().find(|(tag, _)| tag.split('-').next() == Some(wanted));
        of(language).or_else(|| of("en")).or(self.names.first()).map_or(&self.entity_id, |(_, name)| name)
    }
}

/// Splits text into words and removes case and accents, which users omit when they type.
fn words(text: &str) -> Vec<String> {
    let plain = |c| match c {
        'ø' => 'o',
        'ł' => 'l',
        'đ' => 'd',
        'ı' => 'i',
        other => other,
    };
    let folded: String = fold::word(text).nfd().filter(|c| !is_combining_mark(*c)).map(plain).collect();
    folded.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// An in-memory search index over an identity source's IdPs.
#[derive(Default)]
pub struct Search {
    /// Each IdP with its words, each word preceded by a space.
    all: Vec<(Listed, String)>,
    /// The positions in `all` of the IdPs that contain each word.
    by_word: BTreeMap<String, Vec<usize>>,
    known: BTreeSet<[u8; 32]>,
}

impl Search {
    /// Adds an IdP, unless it is hidden or already indexed.
    pub fn add(&mut self, institute: &Institute) {
        if !self.known.insert(super::feeds::hash(&institute.entity_id))
            || institute.categories.iter().any(|one| one == HIDDEN)
        {
            return;
        }
        let listed = Listed::of(institute);
        let texts = institute.names.values().chain([&listed.domain, &institute.keywords]).chain(&institute.scopes);
        let own: BTreeSet<String> = texts.flat_map(|text| words(text)).take(MAX_WORDS.1).collect();
        let joined = own.iter().flat_map(|word| [" ", word]).collect();
        for word in own {
            self.by_word.entry(word).or_default().push(self.all.len());
        }
        self.all.push((listed, joined));
    }

    /// Returns the number of IdPs that users can choose from.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.all.len()
    }

    fn beginning<'a>(&'a self, prefix: &'a String) -> impl Iterator<Item = usize> + 'a {
        let words = self.by_word.range::<String, _>(prefix..).take_while(move |(word, _)| word.starts_with(prefix));
        words.flat_map(|(_, places)| places.iter().copied())
    }

    /// Returns at most `limit` IdPs in which every word of the query is the prefix of a word, with whole-word matches
    /// first. If the query is an email address, only its domain is used.
    #[must_use]
    pub fn find(&self, question: &str, limit: usize) -> Vec<&Listed> {
        let mut asked = words(question.rsplit('@').next().unwrap_or_default());
        asked.truncate(MAX_WORDS.0);
        if asked.is_empty() {
            return self.all.iter().take(limit).map(|(listed, _)| listed).collect();
        }
        let needles: Vec<String> = asked.iter().map(|word| format!(" {word}")).collect();
        // Iterate over the lists of all query words in lockstep. Each list contains every match, so the shortest one
        // ends the search.
        let mut walks: Vec<_> = asked.iter().map(|word| self.beginning(word)).collect();
        let mut found: Vec<&Listed> = Vec::new();
        loop {
            for walk in &mut walks {
                let Some((listed, has)) =
                    walk.next().and_then(|place| self.all.get(place)).filter(|_| found.len() < limit)
                else {
                    return found;
                };
                if needles.iter().all(|needle| has.contains(needle))
                    && !found.iter().any(|known| std::ptr::eq(*known, listed))
                {
                    found.push(listed);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search() -> Search {
        let mut search = Search::default();
        for (scope, english, own, category) in [
            ("uzh.example", "University of Zurich", "Universität Zürich", ""),
            ("lodz.example", "University of Lodz", "Uniwersytet Łódzki", ""),
            ("test.example", "University of Tests", "", HIDDEN),
            ("uzh.example", "From a second source", "", ""),
        ] {
            search.add(&Institute {
                entity_id: format!("urn:{scope}"),
                names: [("en", english), ("de-ch", own)].map(|(tag, name)| (tag.to_owned(), name.to_owned())).into(),
                scopes: vec![scope.to_owned()],
                categories: vec![category.to_owned()],
                ..Institute::default()
            });
        }
        search
    }

    #[test]
    fn institutes_are_found_by_any_of_their_names_however_it_is_typed() {
        let search = search();
        for (question, found) in [
            ("ZÜR uni", "uzh.example"),
            ("universitat", "uzh.example"),
            ("lodzki", "lodz.example"),
            ("mira@uzh.example", "uzh.example"),
            ("univ of", "uzh.example lodz.example"),
            (" ", "uzh.example lodz.example"),
            ("zurich lodz", ""),
            ("tests", ""),
            ("second", ""),
        ] {
            let domains: Vec<&str> = search.find(question, 9).iter().map(|one| one.domain.as_str()).collect();
            assert_eq!(domains.join(" "), found, "{question}");
        }
        let first = search.find("uni", 1);
        assert_eq!(
            (first.len(), first[0].name("de"), first[0].name("fr")),
            (1, "Universität Zürich", "University of Zurich")
        );
    }
}
