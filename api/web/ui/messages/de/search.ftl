# The search box in the page header, and its results.
search-title = Jemanden oder etwas finden
search-text = Name, Adresse oder Gruppe
search-none = Nichts, was Sie sehen dürfen, hat diese Wörter im Namen.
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
search-all-users = Alle diese Personen zeigen
search-all-groups = Alle diese Gruppen zeigen
search-all-applications = Alle diese Anwendungen zeigen
