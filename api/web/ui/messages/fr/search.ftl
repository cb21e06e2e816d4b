# The search box in the page header, and its results.
search-title = Recherche
search-text = Utilisateur, groupe ou application
search-none = Aucun résultat.
search-empty = Trouver des utilisateurs, groupes et applications
search-hint = Saisissez une partie d’un nom, d’un e-mail ou d’un ID client. La casse et les accents sont ignorés.
search-groups =
    { $count ->
        [one] { $number } groupe
       *[other] { $number } groupes
    }
search-applications =
    { $count ->
        [one] { $number } application
       *[other] { $number } applications
    }
search-all-users = Tous ces utilisateurs
search-all-groups = Tous ces groupes
search-all-applications = Toutes ces applications
