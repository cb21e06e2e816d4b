# The search box in the page header, and its results.
search-title = Suche
search-text = Benutzer, Gruppe oder Anwendung
search-none = Keine Treffer.
search-empty = Benutzer, Gruppen und Anwendungen finden
search-hint = Geben Sie einen Teil eines Namens, einer E-Mail-Adresse oder Client-ID ein. Großschreibung und Akzente spielen keine Rolle.
search-groups =
    { $count ->
        [one] 1 Gruppe
       *[other] { $number } Gruppen
    }
search-applications =
    { $count ->
        [one] 1 Anwendung
       *[other] { $number } Anwendungen
    }
search-all-users = Alle passenden Benutzer
search-all-groups = Alle passenden Gruppen
search-all-applications = Alle passenden Anwendungen
